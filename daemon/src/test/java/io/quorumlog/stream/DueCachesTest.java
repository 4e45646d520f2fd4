package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.seeds.Seeds;
import io.quorumlog.stream.group.DueIndex;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.InFlight;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.index.StreamId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the leader's caches of due and in-flight messages with a pass over all pending ones. */
class DueCachesTest extends QueueFixture {
    private static final int MESSAGES = 150;

    /** A clock that goes back by less than an election timeout may delay a released message by as much. */
    private long exactFromMs;

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"", " BACKOFF 4000", " ORDERBY k"})
    void cachesSurviveDiscardedTransactionsOutagesAndClockJumps(final String options) {
        Seeds.run(2, random -> {
            member.ask("DEL s");
            startDistinct(MESSAGES, "REDELIVER 1500 MAXPENDING 100" + options);
            for (int i = 0; i < 400; i++) {
                step(random, options);
                if (random.nextInt(3) == 0) {
                    assertCachesAreRight(1 + random.nextInt(MESSAGES));
                }
            }
        });
    }

    @Test
    @Tag("slow")
    void moreTimeoutsThanTheCacheHoldsAreCounted() {
        startDistinct(4500, "REDELIVER 46000 MAXPENDING 9000");
        askEach(20, READ);
        assertCachesAreRight(1);
        askEach(4500, "XCLAIM s g c 0 # IDLE #0 JUSTID");
        for (int i = 0; i < 24; i++) {
            member.idle(2);
            assertCachesAreRight(1);
        }
    }

    private void step(final SplittableRandom random, final String options) {
        switch (random.nextInt(30)) {
            case 0 -> member.stall(random.nextInt(3000));
            case 1 -> {
                final long jumpMs =
                        random.nextLong(-100, 100) * List.of(1, 30, 2000).get(random.nextInt(3));
                exactFromMs = jumpMs < -310 ? 0 : Math.max(exactFromMs, member.wallMs());
                member.clockJumpMs += jumpMs;
                member.iterate();
            }
            case 2, 3 -> member.idle(1);
            case 4, 5, 6, 7, 8 -> {
                final boolean fails = random.nextBoolean();
                final String reply = member.ask(
                        "MULTI",
                        "XREQUIRE s 1",
                        request(random, options),
                        request(random, options),
                        READ_ONE,
                        fails ? "XADD s 1 f v" : "PING",
                        "EXEC");
                assertEquals(fails, reply.contains("EXECABORT"), reply);
            }
            default -> assertEquals(0, askEach(1, request(random, options)));
        }
    }

    private static String request(final SplittableRandom random, final String options) {
        final int id = 1 + random.nextInt(MESSAGES);
        final String consumer = "c" + random.nextInt(3);
        return switch (random.nextInt(15)) {
            case 0 -> "XACK s g " + id;
            case 1 -> "XNACK s g FAIL IDS 2 " + id + " " + (id + 1);
            case 2 -> "XNACK s g SILENT IDS 1 " + id + " DELAY " + random.nextInt(3000);
            case 3 -> "XCLAIM s g " + consumer + " 0 " + id + " " + id;
            case 4 -> "XCLAIM s g " + consumer + " 0 " + id + " FORCE IDLE " + random.nextInt(3000);
            case 5 -> "XAUTOCLAIM s g " + consumer + " 500 " + id + " COUNT 5";
            case 6 -> "XREADGROUP GROUP g " + consumer + " COUNT 4 STREAMS s " + id;
            case 7 -> "XREADGROUP GROUP g " + consumer + " COUNT 4 CLAIM 700 STREAMS s >";
            case 8 ->
                List.of(
                                "XGROUP DELCONSUMER s g " + consumer,
                                "XGROUP PAUSE s g",
                                "XGROUP POLICY s g REDELIVER " + 20 * id + " MAXPENDING " + (id + 1) + options,
                                // Under ORDERBY, the index may leave out the messages that a replay has yet to reach.
                                options.contains("ORDERBY") ? "PING" : "XGROUP SETID s g " + id)
                        .get(random.nextInt(4));
            case 9 -> "XGROUP RESUME s g";
            default -> "XREADGROUP GROUP g " + consumer + " COUNT " + (1 + random.nextInt(8)) + " STREAMS s >";
        };
    }

    private void assertCachesAreRight(final int most) {
        member.iterate();
        final Streams streams = member.replica.sessions().node().ports().streams();
        final Groups groups = streams.groups();
        assertTrue(streams.find(new UnsafeBuffer(new byte[] {'s'})));
        assertTrue(groups.select(new UnsafeBuffer(new byte[] {'g'})));
        final InFlight cache = groups.inFlight();
        final List<Long> due = new ArrayList<>();
        final List<Long> dueAlone = new ArrayList<>();
        final PendingCursor pending = groups.pending();
        long inFlight = 0;
        for (boolean has = pending.seekRun(new StreamId(), PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
                has;
                has = pending.nextRun()) {
            final long dueMs = DueOrder.REDELIVERY.timeMs(groups, pending.deliveredMs(), pending.deliveries());
            final List<Long> run = new ArrayList<>(List.of(pending.id().ms()));
            while (pending.nextInRun()) {
                run.add(pending.id().ms());
            }
            if (groups.stateOf(pending) == PendingState.IN_FLIGHT) {
                inFlight += run.size();
                assertTrue(cache.nextTimeoutMs() <= dueMs);
            } else if (dueMs <= groups.nowMs()) {
                due.addAll(run);
                dueAlone.addAll(run.size() == 1 ? run : List.of());
            }
        }
        assertEquals(inFlight, cache.count());
        if (member.wallMs() < exactFromMs) {
            return;
        }
        assertFinds(due, groups.due(DueOrder.REDELIVERY), most);
        assertFinds(dueAlone, groups.due(DueOrder.REDELIVERY, true), most);
    }

    private void assertFinds(final List<Long> due, final DueIndex index, final int most) {
        List<DueIndex.Due> found = null;
        for (int i = 0; found == null; i++) {
            assertTrue(i < 10_000, "the search does not end");
            found = index.find(member.wallMs(), most, id -> true);
        }
        assertEquals(Math.min(most, due.size()), found.size());
        found.forEach(each -> assertTrue(due.contains(each.id().ms())));
    }
}
