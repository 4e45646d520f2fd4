package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.NoEnvironment;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedSettings;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.TableLimits;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the followers' reports allow a leader, in every combination of their states. */
final class MemberCapacityTest {
    private static final long TERM = 7;
    private static final long SECOND_NS = 1_000_000_000;

    private enum Report {
        CURRENT,
        /** It is connected, but has not reported for long. */
        SILENT,
        /** It has a new connection, and has yet to report on that. */
        RECONNECTED,
        DISCONNECTED,
        OF_AN_EARLIER_TERM
    }

    private record Follower(int id, Report report, boolean isFull) {
        boolean isConnected() {
            return report != Report.DISCONNECTED;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void onlyACurrentReportJustifiesADeletionButALastSeenOneMayDelayAWrite(final int voters) {
        final ScriptedCluster cluster = new ScriptedCluster(voters);
        final ScriptedCluster.Member leader = cluster.awaitAllFollow();
        leader.ask("XADD s * f v");
        final int choices = 2 * Report.values().length;

        for (int combination = 0; combination < Math.pow(choices, voters - 1); combination++) {
            final List<Follower> followers = new ArrayList<>();
            int rest = combination;
            for (final ScriptedCluster.Member member : cluster.except(leader)) {
                followers.add(new Follower(member.id, Report.values()[rest % choices / 2], rest % 2 == 1));
                rest /= choices;
            }
            check(capacityWith(followers, leader), followers);
        }
    }

    private static void check(final MemberCapacity capacity, final List<Follower> followers) {
        final boolean isAnyCurrentFull =
                followers.stream().anyMatch(each -> each.isFull() && each.report() == Report.CURRENT);
        assertEquals(isAnyCurrentFull, capacity.leastCurrentRoom() < 0, followers::toString);

        final int majority = followers.size() / 2 + 1;
        final long connected =
                1 + followers.stream().filter(Follower::isConnected).count();
        final long countedFull = followers.stream()
                .filter(each -> each.isFull() && each.report() != Report.OF_AN_EARLIER_TERM)
                .filter(each -> each.isConnected() || connected < majority)
                .count();
        assertEquals(
                countedFull > Math.max(0, connected - majority),
                capacity.room(DiskUse.MESSAGES) < 0,
                followers::toString);
    }

    private static MemberCapacity capacityWith(final List<Follower> followers, final ScriptedCluster.Member leader) {
        final NoEnvironment environment = new NoEnvironment(true);
        followers.stream()
                .filter(each -> !each.isConnected())
                .forEach(each -> environment.disconnected().add(each.id()));
        final SpaceHost host = new ScriptedSettings(
                        leader.config, leader.config, leader.log, environment.parts(), new UnsafeBuffer(0, 0))
                .host;
        final MemberCapacity capacity = new MemberCapacity(host, leader.log, TableLimits.DEFAULT);
        final Streams streams = leader.replica.sessions().node().ports().streams();
        for (final long nowNs : new long[] {0, SECOND_NS}) {
            capacity.update(0, streams, 0, nowNs);
            followers.stream()
                    .filter(each -> nowNs == 0 || each.report() != Report.SILENT)
                    .forEach(each -> capacity.onReply(each.id(), reply(each, leader.log.lastIndex())));
        }
        followers.stream()
                .filter(each -> each.report() == Report.RECONNECTED || each.report() == Report.DISCONNECTED)
                .forEach(each -> capacity.onConnection(each.id(), each.isConnected()));
        capacity.update(TERM, streams, 0, SECOND_NS);
        return capacity;
    }

    private static AppendReply reply(final Follower follower, final long matchIndex) {
        final long term = follower.report() == Report.OF_AN_EARLIER_TERM ? TERM - 1 : TERM;
        final AppendReply reply = new AppendReply()
                .wrapAndEncode(new UnsafeBuffer(new byte[256]), 0, follower.id(), term)
                .matchIndex(matchIndex);
        reply.capacity(
                follower.isFull() ? 1 : FakeDisk.TOTAL_BYTES / 2, FakeDisk.TOTAL_BYTES, 1 << 20, 1 << 20, 1 << 20);
        return reply;
    }
}
