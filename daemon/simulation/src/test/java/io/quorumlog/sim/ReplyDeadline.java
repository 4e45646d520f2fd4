package io.quorumlog.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.connection.CommandContext;
import io.quorumlog.sim.invariant.BrokenInvariant;
import java.util.ArrayDeque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The oldest request of a connection gets a reply, or the connection closes, within the time that {@code
 * docs/concepts/guarantees.md} names. The time starts again whenever the node gets on: it finds a leader, loads a part of its table,
 * or works off a backlog of entries. It does not run while the node is paused, the client does not read, or the request gets its reads from a slow disk.
 */
final class ReplyDeadline {
    private static final Pattern BLOCK = Pattern.compile("\r\nBLOCK\r\n\\$\\d+\r\n(\\d+)\r\n");
    /** The options of a request are within its first bytes. */
    private static final int OPTIONS_BYTES = 200;

    private static final int WAIT_TIMEOUTS = 10;
    private static final int LEADER_TIMEOUTS = 2;
    private static final int HUNG_DISK_TIMEOUTS = 10;
    /** For the client's own network, and for clocks that drift by up to 5%. */
    private static final int SLACK_TIMEOUTS = 2;
    /** So long a write may wait for the cleaner. */
    private static final long CLEANER_WAIT_NS = 30_000_000_000L;

    /** @param blockMs its BLOCK option, or -1 */
    private record Request(Object what, long sentNs, long blockMs) {}

    private final Simulation simulation;
    private final SimNode node;
    private final ArrayDeque<Request> requests = new ArrayDeque<>();
    private long progressNs;
    private long checkedNs;
    private long commitIndex;
    private Request unconfirmed;
    private Request probedLate;
    private long freshRead;

    /** An entry that the leader had at some time, to see how long it takes until this node has it committed. */
    private long sampledIndex;

    private long sampledNs;
    private boolean isSampled;

    ReplyDeadline(final Simulation simulation, final SimNode node) {
        this.simulation = simulation;
        this.node = node;
    }

    void onRequest(final Object what, final byte[] bytes) {
        final Matcher block = BLOCK.matcher(new String(bytes, 0, Math.min(bytes.length, OPTIONS_BYTES), ISO_8859_1));
        requests.add(new Request(what, simulation.queue().nowNs(), block.find() ? Long.parseLong(block.group(1)) : -1));
    }

    /** The client has read a part of a reply, or has kept the node from writing. */
    void onProgress() {
        progressNs = simulation.queue().nowNs();
    }

    void onReply() {
        final long waitedNs = simulation.queue().nowNs() - requests.remove().sentNs();
        if (waitedNs >= WAIT_TIMEOUTS * simulation.plan().electionTimeoutNs) {
            simulation.reached(Outcome.ANSWERED_AT_DEADLINE);
        }
        if (node.disk().hangs()) {
            simulation.reached(Outcome.ANSWERED_WITH_HUNG_DISK);
        }
    }

    void check(final CommandContext context) {
        final long nowNs = simulation.queue().nowNs();
        final long previousNs = checkedNs;
        checkedNs = nowNs;
        final Request oldest = requests.peek();
        if (oldest == null || oldest.blockMs() == 0 || !node.isUp()) {
            return;
        }
        followBacklog();
        followConfirmation(oldest, context);
        followLateProbe(oldest, context);
        final long sinceNs =
                Math.max(Math.max(oldest.sentNs(), progressNs), Math.max(node.waitsSinceNs(), lastStartOnHungDiskNs()));
        final boolean awaitsDisk =
                context.diskWait().isWaiting() || context.replyDiskWait().isWaiting();
        if (awaitsDisk && !node.disk().hangs()) {
            progressNs = sinceNs + nowNs - Math.max(sinceNs, previousNs);
            return;
        }
        final long waitedNs = nowNs - sinceNs;
        if (waitedNs > WAIT_TIMEOUTS * simulation.plan().electionTimeoutNs && waitedNs > limitNs(oldest, sinceNs)) {
            throw new BrokenInvariant(
                    "RepliesInTime",
                    "member " + node.id() + " has not answered " + oldest.what() + " for " + waitedNs / 1_000_000
                            + " ms");
        }
    }

    /** A read becomes the active command once a leader with a majority has confirmed it. It then waits for a commit. */
    private void followConfirmation(final Request oldest, final CommandContext context) {
        if (context.active() == null) {
            unconfirmed = oldest;
        } else if (unconfirmed == oldest) {
            unconfirmed = null;
            onProgress();
        }
    }

    /** A follower that is catching up can reach the index of a read that it asked for long ago. The wait then restarts, once. */
    private void followLateProbe(final Request oldest, final CommandContext context) {
        final long previous = freshRead;
        freshRead = context.node().ports().consensus().freshRead();
        final boolean isBehind =
                isSampled && simulation.queue().nowNs() - sampledNs > simulation.plan().electionTimeoutNs;
        if (freshRead != previous && isBehind && !oldest.equals(probedLate)) {
            probedLate = oldest;
            onProgress();
        }
    }

    /** Such a process begins anew to detect the hang. A real one would not get through its start. */
    private long lastStartOnHungDiskNs() {
        long lastNs = 0;
        for (int id = 1; id <= simulation.plan().nodes; id++) {
            lastNs = Math.max(lastNs, simulation.node(id).startOnHungDiskNs());
        }
        return lastNs;
    }

    /** Entries that commit steadily but late are a queue on a slow disk, in which a request waits for its turn. */
    private void followBacklog() {
        final long nowNs = simulation.queue().nowNs();
        final long committed = simulation.invariants().committed().lastIndex();
        final boolean isLate = nowNs - sampledNs > simulation.plan().electionTimeoutNs;
        final boolean leaderGetsOn = committed > commitIndex && committed < sampledIndex;
        final boolean nodeHasArrived = node.commitIndex() >= sampledIndex;
        commitIndex = committed;
        if (isLate && isSampled && (leaderGetsOn || nodeHasArrived)) {
            progressNs = nowNs;
        }
        final SimNode leader = simulation.leader();
        isSampled &= !nodeHasArrived;
        if (nodeHasArrived && leader != null) {
            sampledIndex = leader.log().lastIndex();
            sampledNs = nowNs;
            isSampled = node.commitIndex() < sampledIndex;
        }
    }

    private long limitNs(final Request oldest, final long sinceNs) {
        final FaultPlan plan = simulation.plan();
        boolean hasHung = plan.slowFlushPerMillion > 0;
        for (int id = 1; id <= plan.nodes; id++) {
            hasHung |= simulation.node(id).disk().hangsUntilNs() > sinceNs;
        }
        final boolean blocks = requests.stream().anyMatch(request -> request.blockMs() >= 0);
        final int timeouts = (blocks ? 2 : 1) * (WAIT_TIMEOUTS + LEADER_TIMEOUTS)
                + (hasHung ? HUNG_DISK_TIMEOUTS : 0)
                + SLACK_TIMEOUTS;
        return timeouts * plan.longestTimeoutNs()
                + Math.max(0, oldest.blockMs()) * 1_000_000
                + (plan.disks.isFinite() && simulation.mayLackSpace() ? CLEANER_WAIT_NS : 0);
    }
}
