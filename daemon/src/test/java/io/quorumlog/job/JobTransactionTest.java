package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for tracked jobs between {@code MULTI} and {@code EXEC}. */
class JobTransactionTest extends TrackedQueueFixture {
    @Test
    void eachCommandSeesTheEarlierOnes() {
        final String get = "XJOBGET q FULL key:k";
        final ParsedReply replies = exec(
                "XJOBADD q k FIELDS f old",
                get,
                "XJOBADD q k REPLACE AT +1h FIELDS f new",
                "XJOBLIST q 0 9",
                "XJOBRETRY q key:k",
                "XJOBCANCEL q key:k",
                get);

        assertEquals("old", replies.at(1).at(0).get("message").at(1).text("f"));
        assertEquals("scheduled", replies.at(3).at(1).at(0).text("state"));
        assertEquals("1 scheduled", replies.at(4).text());
        assertEquals("1 ready", replies.at(5).text());
        assertEquals(full("key:k"), replies.at(6).at(0));
        assertEquals("new", fields("key:k").text("field:f"));
    }

    @Test
    void queueIsDeclaredAndUsedInOneTransaction() {
        run("MULTI");
        run(plainQueue("p"));
        run(setting("p"), "XJOBADD p k AT +1h FIELDS", "EXEC");
        assertEquals("scheduled", reply("XJOBGET p key:k").at(0).text("state"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XJOBADD missing k FIELDS", "XJOBADD q k AT soon FIELDS", "XJOBADD q k FIELDS job-key k",
                        "XJOBGET missing key:k",
                "XJOBLIST q x 9", "XJOBCANCEL missing key:k", "XJOBRETRY q k", "XJOBDONE q g x"
            })
    void errorUndoesEveryChange(final String failing) {
        jobInEachState();
        final List<ParsedReply> before = list("9 " + ALL_STATES);
        final long bytes = metric("tracked_jobs_bytes");
        final String id = messageId("key:running");

        assertError(
                "EXECABORT",
                "",
                exec(
                        "XJOBADD q done IDMP p 1 FIELDS",
                        "XJOBADD q ready REPLACE AT +1h FIELDS",
                        "XJOBPROGRESS q g c " + id + " half",
                        "XJOBDONE q g " + id + " DROPPED 70000",
                        "XJOBCANCEL q key:scheduled",
                        "XJOBRETRY q key:dead",
                        "XJOBRETRY q key:retrying",
                        failing));

        assertEquals(before, list("9 " + ALL_STATES));
        assertEquals(bytes, metric("tracked_jobs_bytes"));
        assertEquals(0, dropped("result"));
        assertEquals("ready", state(submit("done", "IDMP p 1 FIELDS")));
    }

    @Test
    void abortedOffKeepsTheJobs() {
        final String job = submit("k");
        assertError("EXECABORT", "NOGROUP", exec("XCFGSET q JOBS OFF", "XJOBGET q key:k"));
        assertEquals("ready", state(job));
    }

    @Test
    void followUpCommitsOnlyWithTheOwnersReport() {
        final String job = submit("k");
        final String done = "XJOBDONE q g " + take() + " IFOWNER ";
        assertError("CONFLICT", "", exec("XADD next 1 f v", done + "other"));
        assertEquals("1-0 1", exec("XADD next 1 f v", done + "c").text());
        assertError("CONFLICT", "", exec("XADD next 2 f v", done + "c"));
        assertEquals("done", state(job));
    }

    @ParameterizedTest
    @CsvSource({
        "q, XJOBADD q new FIELDS",
        "q:later, XJOBRETRY q key:scheduled",
        "q:out, XJOBCANCEL q key:ready",
        "q:dead, XJOBRETRY q key:dead"
    })
    void watchNoticesEachChangedStream(final String stream, final String change) {
        jobInEachState();
        run("WATCH " + stream);
        member.connect().ask(change);
        assertEquals(new Reply.Nothing(), exec("XADD next * f v").reply());
    }
}
