package io.quorumlog.ci;

import static io.quorumlog.ci.Job.Load.SHARED;
import static io.quorumlog.ci.Jobs.names;
import static io.quorumlog.ci.Jobs.optional;
import static io.quorumlog.ci.Jobs.required;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlanTest {
    private final Areas areas = new Areas(List.of("# A comment.", "", "/tls/ ^certs -> Tls", "/web/ -> Console"));
    private final List<Job> jobs = List.of(
            optional("TlsIT", SHARED),
            optional("ConsoleIT", SHARED),
            optional("BackupIT", SHARED),
            optional("TrimIT", SHARED),
            optional("AuthIT", SHARED),
            required("UnitTest", SHARED));

    private final Plan tlsChanged = new Plan(jobs, areas, List.of(List.of("certs")), "0");

    @Test
    void requiredJobsComeFirstThenChangedTestsThenChangedAreas() {
        final List<String> changed = List.of("src/tls/Keys.java", "test/TrimIT.java");

        assertEquals(
                List.of("UnitTest", "TrimIT", "TlsIT", "AuthIT", "BackupIT", "ConsoleIT"),
                names(new Plan(jobs, areas, List.of(changed), "0").jobs()));
    }

    @Test
    void commitDeterminesWhereTheOtherJobsStart() {
        assertEquals(
                List.of("UnitTest", "ConsoleIT", "TlsIT", "TrimIT", "AuthIT", "BackupIT"),
                names(new Plan(jobs, areas, List.of(), "f".repeat(39) + "c").jobs()));
    }

    @Test
    void jobsOfTheMostRecentChangeComeFirst() {
        final List<List<String>> changes = List.of(
                List.of("certs"), List.of("README"), List.of("a/web/b.js", "certs"), List.of("a/BackupIT.java"));

        assertEquals(
                List.of("UnitTest", "TlsIT", "ConsoleIT", "BackupIT", "AuthIT", "TrimIT"),
                names(new Plan(jobs, areas, changes, "0").jobs()));
    }

    @Test
    void changedJobsIncludeOnlyTheRequiredOnesThatTestTheChange() {
        final List<Job> all = List.of(
                required("TlsIT", SHARED),
                required("ConsoleIT", SHARED),
                required("io/tls/KeysTest", SHARED),
                required("io/tls/OtherIT", SHARED),
                required("io/ParentTest", SHARED),
                required("io/web/PageTest", SHARED));

        assertEquals(
                List.of("TlsIT", "io/tls/KeysTest"),
                names(new Plan(all, areas, List.of(List.of("main/io/tls/Keys.java")), "0").changedJobs()));
    }

    @Test
    void changedJobsStartUntilMinute65AndOthersUntilMinute40() {
        assertEquals(List.of(), names(leftOutAt(40)));
        assertEquals(List.of("AuthIT", "BackupIT", "ConsoleIT", "TrimIT"), names(leftOutAt(41)));
        assertEquals(leftOutAt(41), leftOutAt(65));
        assertEquals(List.of("TlsIT", "AuthIT", "BackupIT", "ConsoleIT", "TrimIT"), names(leftOutAt(66)));
    }

    @Test
    void reportNamesTheChangedJobsThatWereLeftOut() {
        final ByteArrayOutputStream report = new ByteArrayOutputStream();
        Main.reportChanged(leftOutAt(66), tlsChanged, "abc", new PrintStream(report, true, StandardCharsets.UTF_8));

        final String text = report.toString(StandardCharsets.UTF_8);
        assertTrue(text.contains("(1): TlsIT\n") && text.contains(".ci/run --changed abc --continue\n"), text);
    }

    private List<Job> leftOutAt(final int minute) {
        return new Dispatcher(job -> {}, job -> tlsChanged.isTooLate(job, Duration.ofMinutes(minute)))
                .run(tlsChanged.jobs());
    }

    @Test
    void patternThatMatchesNothingIsReported() {
        assertRefused("[^certs, Console]", List.of("a/tls/B.java", "a/web/c.js", "old/certs"), jobs.subList(0, 1));
    }

    @Test
    void systemTestThatNoAreaNamesIsReported() {
        final List<Job> all = List.of(
                optional("TlsIT", SHARED),
                optional("ConsoleIT", SHARED),
                optional("io/EraseIT", SHARED),
                required("io/CoreIT", SHARED),
                optional("io/BugsTest", SHARED),
                required("io/UnitTest", SHARED));
        final List<String> files =
                List.of("a/tls/B.java", "a/web/c.js", "certs", "a/io/EraseIT.java", "a/io/UnitTest.java");

        assertRefused("[io/EraseIT, io/CoreIT, io/BugsTest]", files, all);
    }

    private void assertRefused(final String culprits, final List<String> files, final List<Job> all) {
        final Exception refusal = assertThrows(IllegalStateException.class, () -> areas.check(files, all));
        assertTrue(refusal.toString().endsWith(culprits), refusal::toString);
    }

    @Test
    void lineWithoutJobsIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> new Areas(List.of("/tls/ ->")));
    }
}
