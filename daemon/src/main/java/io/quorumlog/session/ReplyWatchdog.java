package io.quorumlog.session;

import io.quorumlog.connection.Consensus;
import io.quorumlog.connection.NodeContext;
import io.quorumlog.connection.Ports;
import io.quorumlog.request.Wait;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Ends a connection's oldest request once what it {@linkplain Wait waits for} has made no progress for ten election timeouts. It
 * knows no causes, so it also ends a wait that nobody has thought of. It counts ticks, so a pause of this process is only one tick.
 *
 * <p>A fixed deadline would be simpler, but would end a large transaction on a slow link. The watchdog could hide a
 * lost wakeup, so the simulation fails if it ends a request whose wait no injected fault explains.
 */
@NullMarked
public final class ReplyWatchdog {
    private static final int TICKS_PER_TIMEOUT = 2;

    /** The watchdog acts one tick after this, so that the deadlines of ten election timeouts give their own errors first. */
    private static final int PATIENCE_TICKS = TICKS_PER_TIMEOUT * NodeContext.FAILOVER_TIMEOUTS;

    private static final String FOR_TOO_LONG = " for " + NodeContext.FAILOVER_TIMEOUTS + " election timeouts";

    /** What the watchdog remembers about one connection. */
    static final class Stall {
        private long answered = -1;
        private long awaitedRead;
        private int ticks;
    }

    private final Ports ports;
    private final Consensus consensus;
    private final Collection<ClientSession> sessions;
    private boolean isRunning;
    private long nextTickNs;
    private long endedTotal;

    // The ticks since each measure has last moved.
    private int replicationTicks;
    private int confirmationTicks;
    private int tableTicks;

    // The measures at the previous tick.
    private long commitIndex;
    private boolean hadUncommittedEntries;
    private long term;
    private long confirmedRead;
    private long tableProgress;

    ReplyWatchdog(final Ports ports, final Collection<ClientSession> sessions) {
        this.ports = ports;
        this.sessions = sessions;
        consensus = ports.consensus();
    }

    void onWaiting(final ClientSession session) {
        if (!isRunning && session.waitsFor() != Wait.CLIENT) {
            start();
        }
    }

    /** Something has begun to wait. The watchdog runs until nothing does, so that it costs an idle node nothing. */
    public void start() {
        if (!isRunning) {
            isRunning = true;
            nextTickNs = consensus.nowNs() + tickNs();
            replicationTicks = -1;
            confirmationTicks = -1;
            tableTicks = -1;
        }
    }

    private long tickNs() {
        return consensus.electionTimeoutNs() / TICKS_PER_TIMEOUT;
    }

    void onIteration() {
        if (hasUncommittedEntries()) {
            start();
        }
        if (isRunning && consensus.nowNs() >= nextTickNs) {
            nextTickNs = consensus.nowNs() + tickNs();
            measure();
            isRunning = checkSessions()
                    || hasUncommittedEntries()
                    || !ports.streams().isLoaded()
                    || !consensus.acceptsAppends();
        }
    }

    long deadlineNs() {
        return isRunning ? nextTickNs : Long.MAX_VALUE;
    }

    private boolean hasUncommittedEntries() {
        return ports.log().commitIndex() < ports.log().lastIndex() && consensus.isLeader();
    }

    private void measure() {
        final boolean isReplicating = consensus.hasReplicationAdvanced();
        replicationTicks = isReplicating ? 0 : replicationTicks + 1;
        confirmationTicks = isReplicating || consensus.confirmedRead() != confirmedRead ? 0 : confirmationTicks + 1;
        tableTicks = ports.streams().tableProgress() != tableProgress ? 0 : tableTicks + 1;
        commitIndex = ports.log().commitIndex();
        hadUncommittedEntries = hasUncommittedEntries();
        term = consensus.term();
        confirmedRead = consensus.confirmedRead();
        tableProgress = ports.streams().tableProgress();
        if (areCommitsStalled()) {
            consensus.pauseAppendsUntilCommit(); // Otherwise each retry would add another copy of its write to the log.
        }
    }

    /** Returns whether any request has a wait with a limit. */
    private boolean checkSessions() {
        boolean isAnyWatched = false;
        List<ClientSession> overdue = List.of();
        for (final ClientSession session : sessions) {
            final Wait wait = session.waitsFor();
            isAnyWatched |= wait != Wait.CLIENT && session.isWaiting();
            if (stalledTicks(session, wait) > PATIENCE_TICKS) {
                overdue = overdue.isEmpty() ? new ArrayList<>() : overdue;
                overdue.add(session);
            }
        }
        if (!overdue.isEmpty()) {
            end(overdue);
        }
        return isAnyWatched;
    }

    private int stalledTicks(final ClientSession session, final Wait wait) {
        final Stall stall = session.stall;
        final long read = wait == Wait.DISK ? session.awaitedRead() : 0;
        // A retry's own work, or its first read of the disk, must not hide that the request gets nowhere.
        final int ofMeasure = switch (wait) {
            case NOTHING -> stall.ticks;
            case CLIENT, LEADER -> 0;
            case COMMIT, LOG -> replicationTicks;
            case CONFIRMATION -> confirmationTicks;
            case TABLE -> tableTicks;
            case DISK -> read == stall.awaitedRead ? stall.ticks + 1 : stall.awaitedRead == 0 ? stall.ticks : 0;
            case THREAD -> stall.ticks + 1;
            case SPACE, TRANSACTION -> hasUncommittedEntries() ? replicationTicks : 0;
        };
        stall.ticks =
                session.answered() == stall.answered && session.isWaiting() ? Math.min(stall.ticks + 1, ofMeasure) : 0;
        stall.answered = session.isWaiting() ? session.answered() : -1;
        stall.awaitedRead = read;
        return stall.ticks;
    }

    private void end(final List<ClientSession> overdue) {
        overdue.stream()
                .collect(Collectors.groupingBy(session -> cause(session.waitsFor()), TreeMap::new, Collectors.toList()))
                .forEach((cause, same) -> {
                    report(cause, same.size());
                    same.forEach(session -> session.endStalled(cause));
                });
    }

    private String cause(final Wait wait) {
        return switch (wait) {
            case DISK -> "a read of the disk has not finished" + FOR_TOO_LONG + "; check the disk";
            case TABLE ->
                "loading or pruning the streams has not advanced" + FOR_TOO_LONG
                        + "; check the disk, and whether this member keeps up";
            case THREAD -> "the metrics have not been written" + FOR_TOO_LONG;
            case CONFIRMATION -> "no majority has confirmed this leader" + FOR_TOO_LONG + "; check the other members";
            case COMMIT, LOG, SPACE, TRANSACTION, NOTHING, CLIENT, LEADER ->
                "nothing has been committed" + FOR_TOO_LONG + "; " + consensus.commitObstacle();
        };
    }

    private void report(final String cause, final int connections) {
        endedTotal += connections;
        ports.admin().onRequestsEnded("the requests of " + connections + " connections were ended, because " + cause);
    }

    // Forwarding channels, whose requests wait on other members.

    /** Whether this leader has uncommitted entries, and their replication has made no progress for too long. */
    public boolean areCommitsStalled() {
        // The ticks also count while the log is all committed, so a new entry must first be measured.
        return replicationTicks > PATIENCE_TICKS
                && hadUncommittedEntries
                && hasUncommittedEntries()
                && ports.log().commitIndex() == commitIndex
                && consensus.term() == term;
    }

    /** Whether the table or the log has kept all writes waiting since a time that is too long ago, and makes no progress. */
    public boolean areWritesStalled(final long sinceNs) {
        return consensus.nowNs() - sinceNs > PATIENCE_TICKS * tickNs()
                && (ports.streams().isLoaded()
                        ? !consensus.acceptsAppends() && replicationTicks > PATIENCE_TICKS
                        : tableTicks > PATIENCE_TICKS);
    }

    /** Counts and logs a channel that was reset for either reason, as one connection. */
    public void onChannelReset() {
        report(cause(ports.streams().isLoaded() ? Wait.LOG : Wait.TABLE), 1);
    }

    /** The connections whose requests it has ended since the node started. */
    public long endedTotal() {
        return endedTotal;
    }
}
