package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.BatchPart;
import io.quorumlog.replica.ScriptedCluster.Member;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A follower answers each part of a large batch with a keep-alive frame, which names its term and keeps the leader in office. */
final class KeepAliveTest {
    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final Member leader = cluster.awaitAllFollow();
    private final Member follower = cluster.except(leader).get(0);

    /** After a crash, the follower would return in an earlier term than it has named. */
    @Test
    void keepAliveIsSentOnlyOnceItsTermIsDurable() {
        final Member successor = cluster.except(leader, follower).get(0);
        follower.isDiskHung = true;
        assertEquals("+OK", leader.ask("TRANSFER " + successor.id));
        cluster.await("the follower to learn the new term", () -> follows(successor));

        assertEquals(0, keepAlivesInReplyTo(successor));

        follower.isDiskHung = false;
        cluster.run(1);
        assertEquals(1, keepAlivesInReplyTo(successor));
    }

    /** Otherwise a leader would stay in office although its followers can store nothing. */
    @Test
    void keepAliveIsSentWhileTheDiskIsSlowButNotOnceItHasStalled() {
        follower.isDiskHung = true;
        leader.ask("APPEND unflushed");
        cluster.run(9 * ScriptedCluster.ELECTION_TIMEOUT_MS);
        assertEquals(1, keepAlivesInReplyTo(leader));

        cluster.run(2 * ScriptedCluster.ELECTION_TIMEOUT_MS);
        assertEquals(0, keepAlivesInReplyTo(leader));

        follower.isDiskHung = false;
        cluster.run(1);
        assertEquals(1, keepAlivesInReplyTo(leader));
    }

    private boolean follows(final Member member) {
        return follower.replica.sessions().node().ports().consensus().leaderId() == member.id;
    }

    /** Gives the follower one part from its leader. */
    private int keepAlivesInReplyTo(final Member sender) {
        assertTrue(follows(sender));
        final int before = sender.keepAlives;
        final BatchPart part = new BatchPart();
        part.wrapAndEncode(new UnsafeBuffer(new byte[AppendEntries.LENGTH]), 0, sender.id, sender.replica.term());
        follower.replica.onPeerMessage(sender.id, part);
        cluster.run(1);
        return sender.keepAlives - before;
    }
}
