package io.quorumlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands catch-up, clients, groups, jobs, paired, queues, report, streams, tail and tracked really run, if only briefly, and leave nothing behind. */
@Tag("slow")
final class BenchProgramsIT extends BenchScript {
    /** It comes with redis-cli, and is the server under another name. */
    private static final Path REDIS = Path.of("/usr/bin/redis-check-rdb");

    @Test
    @Tag("faults")
    void aWipedFollowerCatchesUpBesideALoad() {
        final Outcome outcome = run("catch-up", "--log-mb", "100", "--rate", "500");

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(
                outcome.output().matches("(?s).* 500 while .* in .* s: [1-9]\\d* MB/s.*meanwhile: .*"),
                outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    void jobsAreFinishedInEveryRow(@TempDir final Path programs) throws IOException {
        assumeTrue(Files.isExecutable(REDIS), "Redis is not installed");
        final Path server = Files.createSymbolicLink(programs.resolve("redis-server"), REDIS);

        final Outcome outcome = run("jobs", "--redis=" + server, "--rounds=1", "--seconds=0.2", "--warm-up=0");

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(
                outcome.output()
                        .matches("(?s).*Every job was finished.*--- \\|\\n(\\|[^|]+\\| \\d[^\\n]*\\n){10}\\n"
                                + ".*is than \\| redis-server .*one at a time \\| \\d.*"),
                outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    void librariesAreComparedAndTheirPausesMeasured() {
        final Outcome outcome = run(
                "libraries",
                "--rows=send-far,java-send-far,python-asend-far,work-16-5ms,tracked-16,tracked-wait,silent",
                "--seconds=0.2",
                "--rounds=1",
                "--warm-up=0");

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(
                outcome.output()
                        .matches("(?s)(.*send-far, jobs per second\\s+quorumlog +[1-9]){3}"
                                + ".*BullMQ .* reaches \\d"
                                + "(.*tracked-[^\\n]*\\n([^\\n]*divided by BullMQ: \\d[^\\n]*\\n){3}){2}"
                                + "(.*producer \\d.*worker \\d){3}"
                                + ".*Appends +\\d.*A tail +\\d.*Proposals +\\d.*"),
                outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    void clientsAreComparedWithWritersAndRedis(@TempDir final Path programs) throws IOException {
        assumeTrue(Files.isExecutable(REDIS), "Redis is not installed");
        final Path server = Files.createSymbolicLink(programs.resolve("redis-server"), REDIS);

        final Outcome outcome = run(
                "clients",
                "--redis=" + server,
                "--writers",
                "--rounds=1",
                "--seconds=0.3",
                "--warm-up=0",
                "--rows=1,50,pipeline,tails-0,tails-50");

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(
                outcome.output()
                        .matches("(?s).*50 clients.*bare fdatasync .* relative to this: rate \\d.* no tails: \\d.*"),
                outcome.output());
        assertTrue(outcome.output().matches("(?s).*APPENDONCE [^\\n]* relative to this: rate \\d.*"), outcome.output());
        assertTrue(
                outcome.output()
                        .matches(
                                "(?s).*redis-server .* rate \\d.*50 tails.*redis-server .* relative to this: p50 \\d.*"),
                outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    @Tag("faults")
    void theRampGivesAShareForEachMoment() {
        environment.put("QUORUMLOG_WARM_UP", "off");

        final Outcome outcome = run("clients --rows ramp-xadd-50 --rounds 1 --seconds 0.1 --warm-up 0".split(" "));

        assertEquals(0, outcome.status(), outcome.output());
        final String share = " +[1-9][\\d,]*/s  share \\d[^\\n]*\\s+";
        assertTrue(
                outcome.output()
                        .matches("(?s).*ramp-xadd-50: the first 0.4 s of XADD, 50 clients.*directly after the start"
                                + share + "after the warm-up" + share + "on a new leader" + share
                                + "later +[1-9][\\d,]*/s\\n"),
                outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    @Tag("faults")
    void pairedSlicesGiveARatioWithItsInterval() {
        final Outcome outcome = run("paired --rows pipeline --pairs 2 --warm-up 0".split(" "));

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(outcome.output().matches("(?s).*APPEND / APPENDONCE: \\d.* to \\d.*"), outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    @Tag("faults")
    void theReportPrintsAMarkdownTable() {
        final Outcome outcome = run("report", "--rounds=1", "--seconds=0.2", "--sections=reads");

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(outcome.output().matches("(?s).*\\| `TAIL` \\| [1-9][\\d,]+ \\(.*"), outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    @Tag("faults")
    void streamsAreComparedWithRedisAndWithAppend(@TempDir final Path programs) throws IOException {
        final Path server = Files.createSymbolicLink(programs.resolve("redis-server"), REDIS);

        final Outcome outcome =
                run("streams", "--redis=" + server, "--rows=50", "--rounds=2", "--seconds=0.01", "--warm-up=0");

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(outcome.output().matches("(?s).*/ APPEND: \\d.*/ redis-server: \\d.*"), outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    @Tag("faults")
    void consumerGroupsAreMeasuredInRatios(@TempDir final Path programs) throws IOException {
        final Path server = Files.createSymbolicLink(programs.resolve("redis-server"), REDIS);

        final Outcome outcome = run(
                "groups",
                "--redis=" + server,
                "--rows=100,delay,blocked",
                "--rounds=2",
                "--seconds=0.01",
                "--warm-up=0");

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(
                outcome.output().matches("(?s).*/ redis-server: \\d.*of APPEND: \\d.*/ without them: \\d.*"),
                outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    @Tag("faults")
    void orderedAndScheduledMessagesPassTheCheckOfTheirFields() {
        final Outcome outcome = run("queues", "--rows=ordered,due", "--rounds=2", "--seconds=0.01", "--warm-up=0");

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(
                outcome.output().matches("(?s).*ORDERBY / no policy: \\d.*reaches a blocked consumer \\d+ ms after.*"),
                outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    @Tag("faults")
    void trackedJobsAreLookedUpLeftIdleAndRestarted() {
        final Outcome outcome = run("tracked", "--jobs=3000", "--table-bytes=1MiB", "--pairs=1", "--idle-seconds=1");

        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(
                outcome.output()
                        .matches(
                                "(?s).*3,000 jobs / 2,000 jobs: \\d.*of a core with [1-9].*all 3,000 jobs are unchanged.*"),
                outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }

    @Test
    @Tag("faults")
    void latenessOfTheFilesIsMeasured() {
        final Outcome outcome = run("tail", "--rates=100", "--seconds=0.2");
        assertEquals(0, outcome.status(), outcome.output());
        assertTrue(outcome.output().matches("(?s).*100 +leader +\\d.*100 +follower +\\d.*"), outcome.output());
        assertEquals(List.of(), left(), outcome.output());
    }
}
