package io.quorumlog.replica;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.AuditKind;
import io.quorumlog.connection.ForwardMode;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.state.Compaction;
import io.quorumlog.table.TableLimits;
import io.quorumlog.warmup.SilentEnvironment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Says nothing of interest, and collects what retention reports.
 *
 * @param connected whether all members are connected
 * @param disconnected the members that are an exception to that
 */
public record NoEnvironment(
        boolean connected,
        Set<Integer> disconnected,
        DiskSpace diskSpace,
        List<String> notices,
        TableLimits tableLimits,
        List<String> audits,
        AtomicReference<AccessPolicy> policy,
        Compaction initialCompaction,
        boolean isReadOnly)
        implements SilentEnvironment {
    /** Stands for the rate limit of routine removals. */
    private static final int MOST_BEFORE_REMOVAL = 25;

    public NoEnvironment(
            final boolean connected,
            final DiskSpace diskSpace,
            final List<String> notices,
            final TableLimits limits,
            final List<String> audits,
            final Compaction initialCompaction) {
        this(
                connected,
                new HashSet<>(),
                diskSpace,
                notices,
                limits,
                audits,
                new AtomicReference<>(AccessPolicy.OPEN),
                initialCompaction,
                false);
    }

    NoEnvironment withReadOnly(final boolean value) {
        return new NoEnvironment(
                connected, disconnected, diskSpace, notices, tableLimits, audits, policy, initialCompaction, value);
    }

    public NoEnvironment(
            final boolean connected, final DiskSpace diskSpace, final List<String> notices, final TableLimits limits) {
        this(connected, diskSpace, notices, limits, new ArrayList<>(), Compaction.OFF);
    }

    public NoEnvironment(final boolean connected, final DiskSpace diskSpace, final List<String> notices) {
        this(connected, diskSpace, notices, TableLimits.DEFAULT);
    }

    public NoEnvironment(final boolean connected) {
        this(connected, new FakeDisk(), new ArrayList<>());
    }

    @Override
    public AccessPolicy accessPolicy() {
        return policy.get();
    }

    @Override
    public boolean isConnected(final int member) {
        return connected && !disconnected.contains(member);
    }

    @Override
    public void onTableLost() {
        throw new AssertionError("the table was lost");
    }

    @Override
    public void onMessagesMissing() {
        notices.add("MISSING");
    }

    @Override
    public void onAudit(final AuditKind kind, final String command, final @Nullable String user, final String address) {
        audits.add(command);
    }

    @Override
    public void onGroupWarning(final String report) {
        notices.add("WARN " + report);
    }

    @Override
    public void onTrim(final String report) {
        notices.add("INFO " + report);
    }

    @Override
    public void onRetentionWarning(final String text) {
        notices.add("WARN " + text);
    }

    @Override
    public void onRetentionError(final String text) {
        notices.add("ERROR " + text);
    }

    public ReplicaEnvironment parts() {
        return new ReplicaEnvironment(
                new ReplicaSettings(tableLimits, initialCompaction, ForwardMode.OFF, isReadOnly, Integer.MAX_VALUE),
                this,
                this);
    }

    @Override
    public boolean mayAudit(final AuditKind kind, final String client) {
        return kind != AuditKind.REMOVAL || audits.size() < MOST_BEFORE_REMOVAL;
    }

    @Override
    public void onRequestsEnded(final String report) {
        notices.add("WARN " + report);
    }

    @Override
    public void onDamage(final DamagedLogException damage) {
        notices.add("DAMAGE " + damage.getMessage());
    }

    @Override
    public void onElectionBlocked(final String report) {
        notices.add(report);
    }

    @Override
    public void onUsersDiffer(final int member) {
        notices.add("USERS " + member);
    }
}
