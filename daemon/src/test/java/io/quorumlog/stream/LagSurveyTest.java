package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.adds;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.status.GroupLags;
import io.quorumlog.status.GroupLags.Group;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lag of consumer groups, as a leader measures it for its metrics. */
class LagSurveyTest {
    private static final int SEEKS = 4;

    /** More than a slice. */
    private static final int MANY = 1200;

    private final SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT.withStreams(1 << 20, 16, SEEKS));

    private @Nullable GroupLags lags() {
        final GroupLags all = member.replica.figures().groups();
        return all == null
                ? null
                : new GroupLags(
                        all.groups(),
                        all.lag(),
                        all.pending(),
                        GroupLags.Trouble.NONE,
                        all.largest().stream()
                                .map(each -> group(each.stream(), each.name(), each.lag(), each.pending()))
                                .toList(),
                        all.waiting());
    }

    /** {@link PolicyTest} covers the other figures. */
    private static Group group(final String stream, final String name, final long lag, final long pending) {
        return new Group(stream, name, lag, pending, 0, 0, 0, 0, 0, false);
    }

    private void askEach(final int count, final IntFunction<String> request) {
        for (int from = 0; from < count; from += 100) {
            member.ask(IntStream.range(from, from + 100).mapToObj(request).toArray(String[]::new));
        }
    }

    /** Runs requests during the pause after a pass, without a result, and returns after the next pass's first slice. */
    private void beginPassAfter(final Runnable requests) {
        member.ask("XGROUP CREATE first g 0 MKSTREAM");
        awaitPass();
        final long passEndMs = member.wallMs();
        member.ask("DEL first");
        requests.run();
        member.stream.dropPageCache();
        assertTrue(member.wallMs() < passEndMs + 1000);
        while (member.wallMs() < passEndMs + 1001) {
            member.iterate();
        }
        assertNull(lags(), "the pass took only one slice");
    }

    private void awaitPass() {
        for (int i = 0; lags() == null; i++) {
            assertTrue(i < 100_000, "the pass does not end");
            member.iterate();
        }
    }

    @Test
    void followsDeliveriesAcknowledgementsAndDeletions() {
        member.ask(adds("s", 1, 40));
        assertEquals(GroupLags.NONE, lags());
        member.ask("XGROUP CREATE s slow 0", "XGROUP CREATE s careless 0", "XGROUP CREATE t idle $ MKSTREAM");
        member.ask("XREADGROUP GROUP slow a COUNT 5 STREAMS s >", "XREADGROUP GROUP careless a STREAMS s >");
        member.idle(2);
        member.ask("XACK s slow 1 2", "XDEL s 20");
        member.idle(2);

        final Group idle = group("t", "idle", 0, 0);
        assertEquals(
                new GroupLags(
                        3,
                        34,
                        43,
                        GroupLags.Trouble.NONE,
                        List.of(group("s", "careless", 0, 40), group("s", "slow", 34, 3), idle),
                        GroupLags.Waiting.NONE),
                lags());

        member.ask("DEL s");
        member.idle(2);
        assertEquals(new GroupLags(1, 0, 0, GroupLags.Trouble.NONE, List.of(idle), GroupLags.Waiting.NONE), lags());
        member.ask("XGROUP DESTROY t idle");
        assertEquals(GroupLags.NONE, lags());
    }

    @ParameterizedTest
    @ValueSource(strings = {"s g%d", "s%d g"})
    void manyGroupsTakeSeveralSlicesAndOnlyTheLargestAreListed(final String names) {
        beginPassAfter(() -> askEach(MANY, i -> "XGROUP CREATE " + names.formatted(i) + " 0 MKSTREAM"));
        awaitPass();
        assertEquals(MANY, requireNonNull(lags()).groups());

        member.ask(adds("z", 1, 60));
        for (int i = 0; i < 60; i++) {
            member.ask("XGROUP CREATE z at" + i + " " + i);
        }
        member.idle(4);

        final List<Group> largest = IntStream.range(0, GroupLags.MAX_LISTED)
                .mapToObj(i -> group("z", "at" + i, 60 - i, 0))
                .toList();
        assertEquals(
                new GroupLags(MANY + 60, 60 * 61 / 2, 0, GroupLags.Trouble.NONE, largest, GroupLags.Waiting.NONE),
                lags());
    }

    @ParameterizedTest
    @ValueSource(strings = {"DBSIZE", "XGROUP CREATE s new 0 MKSTREAM"})
    void passSurvivesTheDeletionOfItsStream(final String request) {
        beginPassAfter(() -> askEach(MANY, i -> "XGROUP CREATE s g" + i + " 0 MKSTREAM"));
        member.ask("XGROUP CREATE t g 0 MKSTREAM", "DEL s", request);
        assertNull(lags());

        awaitPass();
        assertTrue(requireNonNull(lags()).groups() < MANY, "deleted groups were visited");
        member.idle(2);
        assertEquals(member.number("DBSIZE"), requireNonNull(lags()).groups());
    }

    @Test
    void diskReadsAreRationedAndPausesFollowThem() {
        for (int id = 1; id <= 600; id++) {
            member.ask("XADD rare " + id + " f v", "APPEND " + "x".repeat(4096));
        }
        member.restart();
        beginPassAfter(() -> {
            // Unlike CREATE with an ID, this caches no index node.
            askEach(100, i -> "XGROUP CREATE rare g" + i + " 0");
            askEach(100, i -> "XCLAIM rare g" + i + " c 0 9999 LASTID " + 6 * i);
        });

        long reads = member.stream.diskReads();
        int busyIterations = 0;
        int sinceRead = Integer.MAX_VALUE / 2;
        for (int i = 0; lags() == null; i++, sinceRead++) {
            assertTrue(i < 100_000, "the pass does not end");
            member.iterate();
            final long more = member.stream.diskReads() - reads;
            reads += more;
            if (more > 0) {
                // The budget, and one search that starts just within it.
                assertTrue(more <= SEEKS + 12, more + " reads in one iteration");
                assertTrue(sinceRead >= 250, "reads after " + sinceRead + " ms");
                busyIterations++;
                sinceRead = 0;
            }
        }
        assertTrue(busyIterations > 2, "the stream was not cold");
        assertEquals(6 * 100 * 101 / 2, requireNonNull(lags()).lag());
    }

    @Test
    void onlyTheLeaderReportsAndNeverFromAnEarlierTerm() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member first = cluster.leader(cluster.members);
        first.ask("XADD s 1 f v", "XGROUP CREATE s g 0");
        cluster.await("a pass", () -> first.replica.figures().groups() != null);
        cluster.except(first)
                .forEach(other -> assertNull(other.replica.figures().groups()));

        cluster.cutOff(first);
        final Member second = cluster.leader(cluster.except(first));
        second.ask("XADD s 2 f v");
        cluster.connect(cluster.members);
        cluster.run(1100);
        assertNull(first.replica.figures().groups());
        assertEquals(2, second.replica.figures().groups().lag());

        second.ask("TRANSFER " + first.id);
        cluster.await("a pass", () -> first.replica.figures().groups() != null);
        assertEquals(2, first.replica.figures().groups().lag());
    }
}
