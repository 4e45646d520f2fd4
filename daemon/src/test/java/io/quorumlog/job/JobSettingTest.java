package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code XCFGSET … JOBS}. The queue {@code p} lacks only that setting. */
class JobSettingTest extends TrackedQueueFixture {
    private static final long DAY_MS = 24 * HOUR_MS;

    @BeforeEach
    void createPlainQueue() {
        run(plainQueue("p"));
    }

    @Test
    void settingIsReportedOnlyWhileItIsOn() {
        final String plain = ask("XINFO CONFIG p");
        assertFalse(plain.contains("jobs"), plain);
        run(setting("p"));
        member.restart();

        final ParsedReply config = reply("XINFO CONFIG p");
        assertEquals("g", config.text("jobs-group"));
        assertEquals("p:later", config.text("jobs-schedule"));
        assertEquals("p:out", config.text("jobs-outcomes"));
        assertEquals(DAY_MS, config.number("jobs-maxage"));
        assertEquals(DAY_MS, reply("XINFO CONFIG p:out").number("maxage"));

        run("XCFGSET p JOBS OFF");
        assertEquals(plain, ask("XINFO CONFIG p"));
    }

    @Test
    void repeatingTheSettingKeepsJobsAndRetention() {
        final String job = jobIn("done", "k");
        run("XCFGSET q:out MAXAGE 5000", setting("q"));
        assertEquals("done", state(job));
        assertEquals(5000, reply("XINFO CONFIG q:out").number("maxage"));
    }

    @Test
    void changeNeedsOffFirst() {
        final String change = "XCFGSET q JOBS g q:later other";
        assertRefused("ERR", "OFF", change);
        run("XCFGSET q JOBS OFF", change);
        jobIn("done", "k");
        assertEquals(":1 :0", member.ask("XLEN other", "XLEN q:out"));
    }

    @Test
    void offForgetsAllJobsAtOnceAndKeepsTheirMessages() {
        final List<String> jobs = jobInEachState();
        run("XCFGSET q JOBS OFF", setting("q"));

        jobs.forEach(job -> assertEquals("unknown", state(job), job));
        finish(take(), "plain");
        assertEquals("2", ask("XLEN q:out"));
        submit("running");
    }

    @ParameterizedTest
    @CsvSource({
        "XGROUP DESTROY p g, NOGROUP, group",
        "DEL p, NOGROUP, group",
        "XGROUP POLICY p g REDELIVER 1000, ERR, DEADLETTER",
        "XGROUP POLICY p g MAXDELIVER 3 DEADLETTER p:out, ERR, distinct",
        "DEL p:later, ERR, schedule",
        "XCFGSET p:later SCHEDULE job-at q, ERR, schedule",
        "XCFGSET p:later SCHEDULE at p, ERR, job-at",
        "XCFGSET p:later REPLACEBY OFF, ERR, job-key",
        "XCFGSET p:later REPLACEBY k, ERR, job-key",
        "XADD p:out * order 17, ERR, outcome",
        "XADD p:out * job-serial 1 job-key k f v, ERR, outcome",
        "XGROUP CREATE p:out g 0 MKSTREAM, ERR, outcome",
        "XCFGSET p:out SCHEDULE at elsewhere, ERR, outcome"
    })
    void unsuitableQueueIsRefusedAndUnchanged(final String change, final String code, final String keyword) {
        run(change);
        final String before = member.ask("DBSIZE", "XINFO CONFIG p", "XINFO CONFIG p:out");
        assertRefused(code, keyword, setting("p"));
        assertEquals(before, member.ask("DBSIZE", "XINFO CONFIG p", "XINFO CONFIG p:out"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"p", "p:later", "p:dead", "q", "q:later", "q:out", "q:dead"})
    void outcomeStreamMayHaveNoOtherUse(final String outcomes) {
        member.assertError("ERR", "XCFGSET p JOBS g p:later " + outcomes);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XGROUP POLICY p g MAXDELIVER 3 DEADLETTER q:out",
                "XCFGSET p:later SCHEDULE job-at q:out",
                "XCFGSET q:out SCHEDULE at p"
            })
    void outcomeStreamGetsNoOtherUseLater(final String request) {
        assertRefused("ERR", "outcomes", request);
    }

    @Test
    void deletedOutcomeStreamStillBelongsToItsQueue() {
        run("DEL q:out");
        member.assertError("ERR", "XCFGSET p JOBS g p:later q:out");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "JOBS g p:later",
                "JOBS g p:later p:out MAXAGE 5",
                "MAXAGE 5 JOBS g p:later p:out",
                "MAXAGE 5 JOBS OFF"
            })
    void settingTakesThreeNamesAndNoOtherOption(final String options) {
        final String before = ask("XINFO CONFIG p");
        member.assertError("ERR", "XCFGSET p " + options);
        assertEquals(before, ask("XINFO CONFIG p"));
    }

    @Test
    void namesThatAreTooLongTogetherAreRefused() {
        final String queue = "p".repeat(245);
        final String group = " " + "g".repeat(245) + " ";
        Stream.of(plainQueue(queue)).forEach(request -> run(request.replace(" g ", group)));
        assertRefused("ERR", "bytes", setting(queue).replace(" g ", group));
    }

    @Test
    void retentionMustBePositiveAndSurvivesDeletion() {
        run("XCFGSET q:out MAXAGE 5000");
        assertRefused("ERR", "MAXAGE", "XCFGSET q:out MAXAGE 0");
        run("DEL q:out");
        member.restart();
        assertEquals(5000, reply("XINFO CONFIG q").number("jobs-maxage"));

        final String job = jobIn("done", "k");
        member.idle(4);
        assertEquals("done", state(job));
        member.idle(3);
        assertEquals("unknown", state(job));

        run("XCFGSET q JOBS OFF", "XCFGSET q:out MAXAGE 0");
    }

    @Test
    void scheduleThatLeadsElsewhereIsOutOfReach() {
        run("XCFGSET q:later SCHEDULE job-at p");
        final String position = "scheduled:" + ask("XADD q:later * job-at +1h job-key k f secret");

        assertEquals("state unknown", full(position).text());
        assertEquals("unknown", state("key:k"));
        assertEquals(List.of(), list("9 scheduled"));
        assertEquals("0 unknown", ask("XJOBCANCEL q " + position));
        assertEquals("0 unknown", ask("XJOBRETRY q " + position));
        assertRefused("ERR", "schedule", "XJOBADD q other AT +1h FIELDS");
        assertEquals("1", ask("XLEN q:later"));
    }

    @Test
    void deadLettersOfAnotherQueueAreOutOfReach() {
        run("XGROUP POLICY p g MAXDELIVER 3 DEADLETTER q:dead", "XADD p 1 f secret");
        run("XREADGROUP GROUP g c STREAMS p >", "XNACK p g FATAL IDS 1 1");
        final String position = "dead:" + reply("XRANGE q:dead - +").at(0).at(0).text();

        assertEquals("state unknown", full(position).text());
        assertEquals(List.of(), list("9 dead"));
        assertEquals("0 unknown", ask("XJOBCANCEL q " + position + " dead"));
        assertEquals("0 unknown", ask("XJOBRETRY q " + position));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XJOBADD # k FIELDS",
                "XJOBGET # key:k",
                "XJOBLIST # 0 9",
                "XJOBCANCEL # key:k",
                "XJOBRETRY # key:k"
            })
    void commandNeedsTheSetting(final String request) {
        run("DEL q");
        run(plainQueue("q"));
        for (final String queue : List.of("p", "q", "missing")) {
            assertRefused("NOGROUP", "JOBS", request.replace("#", queue));
        }
        assertEquals(":0 :0", member.ask("XLEN p", "EXISTS missing"));
    }

    @Test
    void workersCommandsWorkWithoutTheSetting() {
        run("XADD p 1 job-serial 1 job-key k", "XREADGROUP GROUP g c STREAMS p >");
        assertEquals("0", ask("XJOBPROGRESS p g c 1-0 half"));
        assertEquals(":1 :0 :0", member.ask("XJOBDONE p g 1-0 RESULT r", "XACK p g 1-0", "EXISTS p:out"));
        assertEquals(":0 :0", member.ask("XJOBDONE missing g 1-0", "XJOBPROGRESS missing g c 1-0 half"));
    }
}
