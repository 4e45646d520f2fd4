package io.quorumlog.replica;

import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.session.Sessions;
import io.quorumlog.space.SpaceHost;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;

/** Joins the management of disk space to the other parts of a member. The sessions are created after it. */
@NullMarked
record ReplicaSpaceHost(
        ReplicaConfig config,
        ReplicaEnvironment environment,
        PeerSettings peers,
        MemberEvents events,
        Supplier<Sessions> sessions)
        implements SpaceHost {
    @Override
    public int memberId() {
        return config.memberId();
    }

    @Override
    public long electionTimeoutNs() {
        return config.electionTimeoutNs();
    }

    @Override
    public DiskSpace diskSpace() {
        return environment.host().diskSpace();
    }

    @Override
    public PeerDirectory directory() {
        return peers.directory();
    }

    @Override
    public boolean isConnected(final int member) {
        return environment.host().isConnected(member);
    }

    @Override
    public Retained ownRetention() {
        return config.retention();
    }

    @Override
    public Retained mostGenerous() {
        return peers.mostGenerous();
    }

    @Override
    public Map<Integer, Retained> allRetention() {
        return peers.all();
    }

    @Override
    public int memberThatSets(final ToLongFunction<Retained> setting) {
        return peers.memberThatSets(setting);
    }

    @Override
    public int unknownMember() {
        return peers.unknownMember();
    }

    @Override
    public int settingsVersion() {
        return peers.version();
    }

    @Override
    public long lowestIndexBeingWritten() {
        return sessions.get().lowestIndexBeingWritten();
    }

    @Override
    public long backupIndex(final long nowNs) {
        return sessions.get().node().backupPin.index(nowNs);
    }

    @Override
    public void cutOffReaders(final long index, final boolean isUrgent) {
        sessions.get().cutOffReaders(index, isUrgent);
    }

    @Override
    public void onTrim(final String report) {
        events.onTrim(report);
    }

    @Override
    public void onWarning(final String text) {
        environment.listener().onRetentionWarning(text);
    }

    @Override
    public void onError(final String text) {
        environment.listener().onRetentionError(text);
    }

    @Override
    public void onTableLost() {
        environment.listener().onTableLost();
    }

    @Override
    public void onMessagesMissing() {
        environment.listener().onMessagesMissing();
    }

    @Override
    public void onDamage(final DamagedLogException damage) {
        environment.host().onDamage(damage);
    }
}
