package io.quorumlog.stream.cleaner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each fault strikes at every step from a TRIM to the deletion of its files. No message is lost, not even to an idle
 * group, and the files go.
 */
@SuppressWarnings("NullAway.Init") // Each test builds its own members.
class CleanerFaultTest {
    private static final String[] READ_ALL = {"XRANGE a - +", "XREVRANGE b + -", "XINFO GROUPS a", "XPENDING a idle"};

    enum Fault {
        KILL_LEADER,
        KILL_ALL,
        WIPE_LEADER,
        WIPE_FOLLOWER,
        /** The leader copies in vain while it is cut off, and later leads again without a restart. */
        DEPOSE_LEADER
    }

    private ScriptedCluster cluster;

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void nothingIsLostAndFilesAreDeleted(final Fault fault) {
        int steps = 0;
        while (strikeAfter(steps, fault)) {
            steps++;
        }
        assertTrue(steps > 30, steps + " steps");
    }

    /** Returns false if the files were gone by then. */
    private boolean strikeAfter(final int steps, final Fault fault) {
        cluster = new ScriptedCluster(3);
        final Member leader = cluster.leader(cluster.members);
        IntStream.rangeClosed(1, 14)
                .forEach(id -> leader.ask("XADD a " + id + " f " + "x".repeat(1500) + id, "XADD b " + id + " f " + id));
        leader.ask("XTRIM a MINID 5", "XDEL b 2 4 5");
        leader.ask("XGROUP CREATE a idle 0", "XREADGROUP GROUP idle c COUNT 5 STREAMS a >", "XACK a idle 6");
        final String work = leader.ask("XRANGE a 5 5", "XRANGE a 7 +");
        final String expected = leader.ask(READ_ALL);
        final long last = Long.parseLong(leader.ask("APPEND last").substring(1));
        leader.ask("TRIM " + (last + 1));
        for (int step = 0; step < steps && !areFilesDeleted(last); step++) {
            final long before = progress();
            cluster.stepUntil(() -> progress() != before);
        }
        final boolean isEarly = !areFilesDeleted(last);

        strike(fault, leader);
        cluster.connect(cluster.members);
        cluster.await("all members", () -> cluster.members.stream().noneMatch(each -> each.replica.isBlank()));
        cluster.await("the deletion, after step " + steps, () -> areFilesDeleted(last));

        cluster.members.forEach(each -> assertEquals(expected, each.ask(READ_ALL), "after step " + steps));
        assertEquals(messages(work), messages(resumeIdleGroup()), "after step " + steps);
        return isEarly;
    }

    /** Returns the group's pending messages, and then its new ones. */
    private String resumeIdleGroup() {
        return cluster.leader(cluster.members)
                .ask("XREADGROUP GROUP idle c STREAMS a 0", "XREADGROUP GROUP idle c STREAMS a >");
    }

    private static List<String> messages(final String reply) {
        return Arrays.stream(reply.split(" "))
                .filter(word -> word.endsWith("-0") || word.startsWith("x"))
                .toList();
    }

    /** Rises whenever any member appends, commits or deletes. */
    private long progress() {
        return cluster.members.stream()
                .mapToLong(each -> each.log.lastIndex() + each.replica.commitIndex() + each.log.baseIndex())
                .sum();
    }

    private boolean areFilesDeleted(final long last) {
        return cluster.members.stream().allMatch(each -> each.log.baseIndex() >= last);
    }

    private void strike(final Fault fault, final Member leader) {
        final List<Member> followers = cluster.except(leader);
        switch (fault) {
            case KILL_LEADER -> kill(leader);
            case KILL_ALL -> cluster.members.forEach(this::kill);
            case WIPE_LEADER -> wipe(leader);
            case WIPE_FOLLOWER -> wipe(followers.get(0));
            case DEPOSE_LEADER -> {
                cluster.cutOff(leader);
                final Member successor = cluster.leader(followers);
                cluster.connect(cluster.members);
                assertEquals("+OK", successor.ask("TRANSFER " + leader.id));
            }
        }
    }

    private void kill(final Member member) {
        cluster.cutOff(member);
        member.restart();
    }

    private void wipe(final Member member) {
        cluster.cutOff(member);
        cluster.wipe(member);
    }
}
