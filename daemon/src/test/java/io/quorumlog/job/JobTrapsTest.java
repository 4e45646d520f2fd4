package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlog.replica.ReplicaClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Faults that users of other job queues have reported. */
class JobTrapsTest extends TrackedQueueFixture {
    /** A job's state, and a way to lose it. {@code #} is its message's ID. */
    static Stream<String[]> removals() {
        return Stream.of(
                        "scheduled,XCANCEL q:later k",
                        "scheduled,XDEL q:later #",
                        "scheduled,XTRIM q:later MAXLEN 0",
                        "scheduled,DEL q:later",
                        "ready,XDEL q #",
                        "ready,XTRIM q MAXLEN 0",
                        "ready,XGROUP SETID q g $",
                        "ready,XREADGROUP GROUP g c NOACK STREAMS q >",
                        "ready,DEL q",
                        "ready,PEXPIRE q 1",
                        "ready,FLUSHALL",
                        "running,XDEL q #",
                        "running,XDELEX q DELREF IDS 1 #",
                        "running,XACKDEL q g ACKED IFSTATE in-flight 1 IDS 1 #",
                        "running,XGROUP DESTROY q g;XGROUP CREATE q g $",
                        "running,XCFGSET q MAXAGE 1000",
                        "retrying,XTRIM q MAXLEN 0",
                        "retrying,XACK q g #",
                        "retrying,XACKDEL q g IDS 1 #",
                        "dead,XTRIM q:dead MAXLEN 0",
                        "dead,DEL q:dead",
                        "done,XDEL q:out #",
                        "done,DEL q:out")
                .map(line -> line.split(",", -1));
    }

    /** A lock outlives its job (hibiken/asynq#275), or waiting hangs for a removed job (taskforcesh/bullmq#85). */
    @ParameterizedTest
    @MethodSource("removals")
    void removedJobIsUnknownAndItsKeyIsFree(final String state, final String removal) {
        final String job = jobIn(state, "k");
        final String id = messageId(job);
        runScript(removal.replace("#", id));
        member.idle(3);
        if (member.number("EXISTS q") == 0) {
            declare("q");
        }
        assertEquals("state unknown", full(job).text());
        assertEquals(List.of(), list("9 " + ALL_STATES));

        run("XJOBPROGRESS q g c " + id + " half", "XJOBDONE q g " + id + " RESULT late");
        assertEquals("unknown", state("key:k"));
        assertEquals("0 unknown", ask("XJOBCANCEL q " + job + " " + ALL_STATES));
        assertNotEquals(job, submit("k"));
        assertEquals("unknown", state(job));
    }

    /** See taskforcesh/bullmq#1799. */
    @Test
    void keptResultDoesNotBlockItsKey() {
        final List<String> jobs = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            jobs.add(submit("k"));
            finish(take(), "r" + i);
        }
        assertEquals(
                List.of("r0", "r1", "r2"),
                jobs.stream().map(job -> fields(job).text("job-result")).toList());
    }

    /** See taskforcesh/bullmq#3236 and triggerdotdev/trigger.dev#1966. */
    @ParameterizedTest
    @CsvSource({
        "dead, XJOBCANCEL q dead:# dead", "dead, XDEL q:dead #", "done, XJOBCANCEL q outcome:# done",
        "retrying, XJOBCANCEL q queue:#", "running, XJOBDONE q g #", "running, XNACK q g FATAL IDS 1 #"
    })
    void endOfAnOldJobDoesNotFreeItsSuccessorsKey(final String state, final String end) {
        final String old = jobIn(state, "k");
        final String successor = submit("k", "UNTIL STARTED AT +1h FIELDS");
        run(end.replace("#", messageId(old)));
        assertNotEquals(state, state(old));

        member.idle(SWEEP_SECONDS);
        assertEquals("0 " + serial(successor), ask("XJOBADD q k FIELDS"));
        assertEquals("scheduled", state(successor));
    }

    /** See oban-bg/oban#388 and taskforcesh/bullmq#1318. */
    @Test
    void bulkAndConcurrentSubmissionsAreUnique() {
        run(each(30, i -> "XJOBADD q pipeline" + i % 3 + " FIELDS"));
        exec(each(30, i -> "XJOBADD q transaction" + i % 3 + " FIELDS"));
        final List<ReplicaClient> producers =
                Stream.generate(member::connect).limit(5).toList();
        producers.forEach(producer -> producer.send("XJOBADD q concurrent FIELDS"));

        assertEquals(
                1,
                producers.stream()
                        .filter(producer -> producer.ask().startsWith("*2 :1 "))
                        .count());
        assertEquals("7", ask("XLEN q"));
    }

    /** See timgit/pg-boss#535. */
    @Test
    void retryAndSuccessorWithOneKeyAreDeliveredTogether() {
        final String first = jobIn("running", "k");
        final String second = submit("k", "UNTIL STARTED FIELDS");
        run("XNACK q g FAIL IDS 1 " + messageId(first));
        assertEquals(
                2,
                reply("XREADGROUP GROUP g c STREAMS q >").at(0).at(1).elements().size());

        finish(messageId(second), "second");
        finish(messageId(first), "first");
        assertEquals("first", fields(first).text("job-result"));
        assertEquals("second", fields("key:k").text("job-result"));
    }

    /** See oban-bg/oban#476. */
    @Test
    void postponedJobKeepsItsKeyAndUsesNoAttempts() {
        final String job = submit("k");
        for (int i = 0; i < 5; i++) {
            run("XNACK q g SILENT IDS 1 " + take() + " DELAY 500");
            assertEquals("0 " + serial(job), ask("XJOBADD q k FIELDS"));
            member.idle(1);
        }
        finish(take(), "r");
        assertEquals("1", fields(job).text("job-attempts"));
    }
}
