package io.quorumlog.space;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.table.TableLimits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The steps of ERASE, as the CLI sends them. */
class ErasureTest {
    private static final String VALUE = "v".repeat(1000);

    private final ScriptedCluster cluster = new ScriptedCluster(3, 256 * 1024, id -> TableLimits.DEFAULT).forwarding();
    private Member leader = cluster.awaitAllFollow();
    private int messages;

    private void add(final int count) {
        for (int i = 0; i < count; i++) {
            assertFalse(leader.ask("XADD s" + i % 3 + " " + ++messages + " f " + VALUE)
                    .startsWith("-"));
        }
    }

    private static long number(final Member member, final String request) {
        final String reply = member.ask(request);
        assertTrue(reply.startsWith(":"), reply);
        return Long.parseLong(reply.substring(1));
    }

    private static NodeStatus.Retained retained(final Member member) {
        return member.replica.figures().status().retained();
    }

    private static boolean holds(final Member member, final String text) {
        return IntStream.of(member.stream.storedFiles().numbers())
                .anyMatch(file -> new String(member.stream.bytes(file).byteArray(), ISO_8859_1).contains(text));
    }

    /** Erases while a producer runs, and returns how many milliseconds that took. */
    private long erase(final Runnable afterFirstTrim) {
        final long startMs = cluster.wallMs();
        final long last = number(leader, "ERASE CHECK");
        long trim = 0;
        boolean hasTrimmed = false;
        while (cluster.members.stream().anyMatch(each -> retained(each).firstStoredIndex() <= last)) {
            assertTrue(cluster.wallMs() - startMs < 60_000, "it does not finish");
            for (final Member member : cluster.members) {
                trim = Math.max(trim, number(member, "ERASE CLOSE " + last));
                add(1);
            }
            if (trim > 0) {
                number(leader, "ERASE TRIM " + trim);
                if (!hasTrimmed) {
                    afterFirstTrim.run();
                }
                hasTrimmed = true;
            }
            cluster.run(100);
        }
        return cluster.wallMs() - startMs;
    }

    private void addAndDelete(final String secret) {
        leader.ask("XADD s1 " + ++messages + " f " + secret);
        assertEquals(1, number(leader, "XDEL s1 " + messages));
        cluster.run(100);
        assertTrue(cluster.members.stream().allMatch(each -> holds(each, secret)));
    }

    private long length() {
        return IntStream.range(0, 3)
                .mapToLong(i -> number(leader, "XLEN s" + i))
                .sum();
    }

    @Test
    void secondErasureDoesNotWaitForTheFirstOnesCopies() {
        add(3000);
        for (final String secret : List.of("hunter2", "hunter3")) {
            addAndDelete(secret);
            final long ms = erase(() -> {});
            assertTrue(ms < 5000, ms + " ms");
            assertTrue(cluster.members.stream().noneMatch(each -> holds(each, secret)));
        }
        assertEquals(messages - 2, length());
    }

    @Test
    void newLeaderFinishesIt() {
        add(1000);
        addAndDelete("hunter2");
        erase(() -> {
            assertEquals("+OK", leader.ask("TRANSFER " + cluster.except(leader).get(0).id));
            leader = cluster.leader(cluster.members);
        });
        assertTrue(cluster.members.stream().noneMatch(each -> holds(each, "hunter2")));
        assertEquals(messages - 1, length());
    }

    @Test
    void plainEntriesStayAndTrimmedOnesAreErased() {
        number(leader, "APPEND hunter2");
        final long plain = number(leader, "APPEND plain");
        number(leader, "TRIM " + plain);
        erase(() -> {});

        for (final Member member : cluster.members) {
            assertFalse(holds(member, "hunter2"));
            assertTrue(member.ask("READ " + plain + " STALE").contains("plain"));
        }
    }

    @Test
    void memberWithoutRoomIsNamedAndNothingIsTrimmed() {
        add(10);
        final Member full = cluster.except(leader).get(0);
        full.disk.free = 1 << 20;
        cluster.run(200);
        final long first = leader.log.firstIndex();

        for (final String request : List.of("ERASE CHECK", "ERASE TRIM " + leader.log.lastIndex())) {
            final String reply = leader.ask(request);
            assertTrue(
                    reply.startsWith("-ERR member " + full.id + " has no room to copy the live messages; free "),
                    reply);
        }
        assertEquals(first, leader.log.nextFirstIndex());
    }

    @Test
    void statusCountsMessagesBelowTheTrimIndexButNoOtherDeletions() {
        add(10);
        addAndDelete("hunter2");
        assertFalse(retained(leader).hasTrimmedData());

        number(leader, "TRIM " + (leader.log.lastIndex() + 1));
        cluster.run(10_000);
        assertTrue(holds(leader, "hunter2"));
        assertTrue(cluster.members.stream().allMatch(each -> retained(each).hasTrimmedData()));
    }

    @Test
    void failureRecordsAreErasedButNotByADryRun() {
        leader.ask("XGROUP CREATE q g 0 MKSTREAM", "XADD q 1 f v", "XREADGROUP GROUP g c STREAMS q >");
        leader.ask("XNACK q g FAIL IDS 1 1 REASON hunter2", "XACKDEL q g IDS 1 1", "ERASE CHECK DRYRUN");
        assertTrue(leader.ask("XINFO FAILURES q g").endsWith("hunter2"));
        leader.ask(
                "XADD q 2 f v",
                "XREADGROUP GROUP g c STREAMS q >",
                "XNACK q g FAIL IDS 1 2 REASON hunter2 STACK hunter2");
        assertTrue(leader.ask("XINFO JOBS q g - 9").contains("hunter2"));

        erase(() -> {});

        assertEquals("*0", leader.ask("XINFO FAILURES q g"));
        assertEquals("*0", leader.ask("XINFO REASONS q g 9"));
        assertEquals("*0", leader.ask("XINFO FAILURES q g 2"));
        assertFalse(cluster.members.stream().anyMatch(each -> holds(each, "hunter2")));
    }

    @Test
    void lateReportAndFailoverBringNoErasedTextBack() {
        add(1000);
        leader.ask("XGROUP CREATE q g 0 MKSTREAM", "XGROUP POLICY q g MAXDELIVER 3 DEADLETTER dead");
        leader.ask("XADD q 1 f hunter2", "XADD q 2 f v", "XADD q 3 f v", "XREADGROUP GROUP g c STREAMS q >");
        leader.ask("XNACK q g FATAL IDS 1 2 REASON kept STACK hunter2", "XDEL q 1");

        erase(() -> {
            assertEquals(1, number(leader, "XNACK q g FAIL IDS 1 1 REASON hunter2"));
            assertEquals(1, number(leader, "XNACK q g FAIL IDS 1 3 REASON newer"));
            assertFalse(
                    leader.ask("TRANSFER " + cluster.except(leader).get(0).id).startsWith("-"));
            leader = cluster.awaitAllFollow();
        });

        assertFalse(cluster.members.stream().anyMatch(each -> holds(each, "hunter2")));
        assertTrue(leader.ask("XRANGE dead - +").contains("kept"));
        assertTrue(leader.ask("XINFO FAILURES q g 3").contains("newer"));
    }

    @Test
    void deletedTrackedJobsLeaveNoKeyFieldProgressOrResult() {
        add(1000);
        leader.ask(
                "XGROUP CREATE q g 0 MKSTREAM",
                "XGROUP POLICY q g MAXDELIVER 3 DEADLETTER dead",
                "XCFGSET later SCHEDULE job-at q REPLACEBY job-key",
                "XCFGSET q JOBS g later out",
                "XSETID q 9000000000000-0",
                "XJOBADD q hunter2 FIELDS f hunter2",
                "XJOBADD q running FIELDS f hunter2",
                "XREADGROUP GROUP g c STREAMS q >",
                "XJOBADD q canceled FIELDS f hunter2",
                "XJOBADD q kept AT +1d FIELDS f v");
        assertEquals(
                ":1 :1 *2 :1 $4 done *2 :1 $5 ready :2",
                leader.ask(
                        "XJOBDONE q g 9000000000000-1 RESULT hunter2",
                        "XJOBPROGRESS q g c 9000000000000-2 hunter2",
                        "XJOBCANCEL q key:hunter2 done",
                        "XJOBCANCEL q key:canceled NOFIELDS",
                        "XTRIM q MAXLEN 0"));
        final String kept = leader.ask("XJOBGET q FULL key:kept key:canceled");

        erase(() -> {});

        assertTrue(cluster.members.stream().noneMatch(each -> holds(each, "hunter2")));
        assertEquals(kept, leader.ask("XJOBGET q FULL key:kept key:canceled"));
    }

    @Test
    void replacedAndCanceledJobsAreErasedAndKeysStay() {
        add(1000);
        leader.ask(
                "XCFGSET later SCHEDULE at jobs REPLACEBY k",
                "XADD later * at every\t366d k rule",
                "XADD later * at +1d k a f hunter2",
                "XADD later * at +1d k hunter2",
                "XADD later * at +1d k a",
                "XCANCEL later hunter2");
        final ScheduleKey key = ScheduleKey.of(new UnsafeBuffer("hunter2".getBytes(ISO_8859_1)));
        final String hash =
                new String(ByteBuffer.allocate(Long.BYTES).putLong(key.high()).array(), ISO_8859_1);
        final String scheduled = leader.ask("XINFO SCHEDULED later 9");
        assertTrue(holds(leader, hash));
        erase(() -> {});
        assertTrue(cluster.members.stream().noneMatch(each -> holds(each, "hunter2") || holds(each, hash)));
        assertEquals(
                scheduled + " :1 :1", leader.ask("XINFO SCHEDULED later 9", "XCANCEL later a", "XCANCEL later rule"));
    }
}
