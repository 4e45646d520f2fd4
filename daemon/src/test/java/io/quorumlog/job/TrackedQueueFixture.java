package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.metrics.MetricSamples;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.stream.RowAudit;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** One member with the tracked queue {@code q}, its group {@code g}, and the worker {@code c}. */
abstract class TrackedQueueFixture {
    static final String READ = "XREADGROUP GROUP g c COUNT 1 STREAMS q >";
    static final long HOUR_MS = 3_600_000;
    static final int SWEEP_SECONDS = 65;

    /** In this order, {@link #jobIn} can make a job of each state. */
    static final List<String> STATES = List.of("done", "canceled", "dead", "retrying", "running", "scheduled", "ready");

    static final String ALL_STATES = String.join(" ", STATES);

    SingleMember member = new SingleMember(2 << 20, TableLimits.DEFAULT);

    static String[] plainQueue(final String name) {
        return new String[] {
            "XGROUP CREATE " + name + " g 0 MKSTREAM",
            "XGROUP POLICY " + name + " g REDELIVER 600000 MAXDELIVER 3 DEADLETTER " + name + ":dead",
            "XCFGSET " + name + ":later SCHEDULE job-at " + name + " REPLACEBY job-key"
        };
    }

    static String setting(final String name) {
        return "XCFGSET " + name + " JOBS g " + name + ":later " + name + ":out";
    }

    @BeforeEach
    void declareQueue() {
        declare("q");
    }

    @AfterEach
    void rowsAreConsistent() {
        final ReplicatedTable table = new ReplicatedTable(member.log, TableLimits.DEFAULT, new ImpliedRows());
        table.loadOffline();
        RowAudit.of(table.rows());
    }

    void declare(final String name) {
        run(plainQueue(name));
        run(setting(name));
    }

    void policy(final String options) {
        run("XGROUP POLICY q g " + options + " MAXDELIVER 3 DEADLETTER q:dead");
    }

    ParsedReply reply(final String request) {
        final List<ParsedReply> replies = ParsedReply.ask(member.client, request);
        assertEquals(1, replies.size(), request);
        return replies.get(0);
    }

    String ask(final String request) {
        return reply(request).text();
    }

    /** Pipelines requests, none of which may fail. */
    void run(final String... requests) {
        for (final ParsedReply reply : ParsedReply.ask(member.client, requests)) {
            assertFalse(reply.reply() instanceof Reply.Failure, reply::text);
        }
    }

    /** The same for requests that semicolons separate. */
    void runScript(final String requests) {
        run(requests.split(";", -1));
    }

    ParsedReply exec(final String... commands) {
        run("MULTI");
        member.ask(commands);
        return reply("EXEC");
    }

    void assertRefused(final String code, final String keyword, final String request) {
        assertError(code, keyword, reply(request));
    }

    static void assertError(final String code, final String keyword, final ParsedReply reply) {
        assertTrue(reply.text().startsWith("-" + code) && reply.text().contains(keyword), reply::text);
    }

    /** Adds a job, and returns its ID. */
    String submit(final String key) {
        return submit(key, "FIELDS f v");
    }

    String submit(final String key, final String arguments) {
        final ParsedReply reply = reply("XJOBADD q " + key + " " + arguments);
        assertEquals(new Reply.Number(1), reply.at(0).reply());
        return reply.at(1).text() + ":" + key;
    }

    static String serial(final String job) {
        return job.substring(0, job.indexOf(':'));
    }

    /** Delivers the next message, and returns its ID. */
    String take() {
        return reply(READ).at(0).at(1).at(0).at(0).text();
    }

    void finish(final String id, final String result) {
        assertEquals("1", ask("XJOBDONE q g " + id + " IFOWNER c RESULT " + result));
    }

    void failFinally(final String id) {
        assertEquals("1", ask("XNACK q g FATAL IDS 1 " + id + " REASON broken"));
    }

    /** Drops a running job as a purge does, once its worker has returned it. */
    void purge(final String id) {
        run("XNACK q g SILENT IDS 1 " + id, "XACK q g " + id);
    }

    /** Adds a job, brings it into a state, and returns its ID. No other job may be ready. */
    String jobIn(final String state, final String key) {
        return jobIn(state, key, "v");
    }

    String jobIn(final String state, final String key, final String value) {
        final String job = submit(key, (state.equals("scheduled") ? "AT +1h " : "") + "FIELDS f " + value);
        switch (state) {
            case "running" -> take();
            case "retrying" -> run("XNACK q g FAIL IDS 1 " + take() + " DELAY " + HOUR_MS + " REASON busy");
            case "dead" -> failFinally(take());
            case "done" -> finish(take(), "r");
            case "canceled" -> run("XJOBCANCEL q " + job);
            case "unknown" -> purge(take());
            default -> {}
        }
        assertEquals(state, state(job));
        return job;
    }

    /** The key of each job is its state. */
    List<String> jobInEachState() {
        return STATES.stream().map(state -> jobIn(state, state)).toList();
    }

    ParsedReply brief(final String reference) {
        return reply("XJOBGET q " + reference).at(0);
    }

    ParsedReply full(final String reference) {
        return reply("XJOBGET q FULL " + reference).at(0);
    }

    String state(final String reference) {
        return brief(reference).text("state");
    }

    ParsedReply fields(final String reference) {
        return full(reference).get("message").at(1);
    }

    String messageId(final String reference) {
        return brief(reference).text("position").split(":", -1)[1];
    }

    /** The request that tracks a job again, at the position that it has now. */
    String trackRequest(final String job) {
        return "XJOBTRACK q " + job + " " + brief(job).text("position");
    }

    /** Follows the cursor to its end. The arguments start with the count. */
    List<ParsedReply> list(final String arguments) {
        final List<ParsedReply> records = new ArrayList<>();
        final Set<String> cursors = new HashSet<>();
        String cursor = "0";
        do {
            assertTrue(cursors.add(cursor), "the cursor does not advance");
            final ParsedReply page = reply("XJOBLIST q " + cursor + " " + arguments);
            records.addAll(page.at(1).elements());
            cursor = page.at(0).text();
        } while (!cursor.equals("0"));
        return records;
    }

    long metric(final String name) {
        return MetricSamples.value(member.replica, name);
    }

    long trackedJobs() {
        return metric("tracked_jobs");
    }

    long dropped(final String what) {
        return metric("tracked_jobs_dropped_total{what=\"" + what + "\"}");
    }

    long pending() {
        return reply("XINFO GROUPS q").at(0).number("pending");
    }
}
