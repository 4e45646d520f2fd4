package io.quorumlog.sim;

import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.warmup.FakeAddresses;

/** What {@code PeerLink} and {@code PeerHandshake} decide from the directories of two running nodes. */
final class SimAdmission {
    private SimAdmission() {}

    /** Whether a node dials or probes another one, at an address where that one listens. */
    static boolean dials(final SimNode node, final SimNode other) {
        final PeerDirectory directory = node.directory();
        return directory.isPeer(other.id())
                && directory.peerAddresses(other.id()).contains(new FakeAddresses().peerAddress(other.id()));
    }

    /** Exchanges handshakes, and returns whether both nodes admit the connection. A removed dialer is told so. */
    static boolean admits(final SimNode one, final SimNode other) {
        final boolean isAdmittedByOne = answers(one, other);
        return answers(other, one) && isAdmittedByOne;
    }

    private static boolean answers(final SimNode node, final SimNode other) {
        if (node.directory().isRemoved(other.id()) && dials(other, node)) {
            other.onToldOfRemoval(node.id());
        }
        final PeerDirectory theirs = other.directory();
        return node.directory().refusal(other.id(), theirs.allIds(), theirs.index(), theirs.isJoining()) == null;
    }
}
