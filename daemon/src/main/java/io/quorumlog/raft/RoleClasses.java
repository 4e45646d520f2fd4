package io.quorumlog.raft;

import java.lang.invoke.MethodHandles;

/**
 * Loads at the start the classes that a member first needs when it campaigns, leads, or hands over. Java would load
 * them at their first use, which invalidates code that was compiled on the assumption that they are not loaded. The
 * event loop's compiled code would then be thrown away at the first election or hand-over, just when everybody waits
 * for it.
 */
final class RoleClasses {
    private static final Class<?>[] ALL = {
        PreCandidate.class,
        Candidate.class,
        Leader.class,
        ProgressTracker.class,
        Replicator.class,
        ReadIndex.class,
        Heartbeats.class,
        UncommittedBytes.class,
        BlankFollowers.class,
        GroupCommit.class,
        Quorum.class,
        Progress.class,
        InflightWindow.class,
        BlankFollower.class,
        LeadershipTransfer.class,
    };

    private RoleClasses() {}

    static void load() {
        final MethodHandles.Lookup lookup = MethodHandles.lookup();
        for (final Class<?> each : ALL) {
            try {
                lookup.ensureInitialized(each);
            } catch (final IllegalAccessException e) {
                throw new AssertionError("cannot initialize a class of this package", e);
            }
        }
    }
}
