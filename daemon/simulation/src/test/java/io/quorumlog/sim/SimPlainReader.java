package io.quorumlog.sim;

import io.quorumlog.client.internal.ReplyParser;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.sim.invariant.CommittedLog;
import io.quorumlog.sim.invariant.PlainEntriesAreReadable;
import io.quorumlog.sim.invariant.PlainRead;
import java.util.Comparator;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Sends READ and TAIL for any part of the log, one on each connection. It prefers the member that lags most. */
@NullMarked
final class SimPlainReader implements SimConnection.Client {
    private static final int PATIENCE_TIMEOUTS = 4;
    private static final int MOST_COUNT = 30;

    private final Simulation simulation;
    private final int id;
    private final SimRandom random;
    private final CommittedLog committed;
    private final PlainEntriesAreReadable rule;

    /**
     * @param count 0 for a TAIL
     * @param endIndex a READ must not lack an entry up to here
     * @param wasReady whether the member's table was ready when the request was sent
     */
    private record Request(
            SimConnection connection,
            ReplyParser parser,
            PlainRead read,
            long count,
            long endIndex,
            boolean wasReady,
            long untilNs) {}

    private @Nullable Request request;

    SimPlainReader(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.id = id;
        this.random = random;
        committed = simulation.invariants().committed();
        rule = simulation.invariants().plainEntries();
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            hangUp();
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if (request == null) {
            send(simulation.node(random.percent(50) ? simulation.anyNode(random) : laggard()));
        } else if (simulation.queue().nowNs() > request.untilNs()) {
            hangUp();
        }
    }

    private int laggard() {
        return simulation.members().stream()
                .filter(member -> simulation.node(member).isUp())
                .min(Comparator.comparingLong(member -> simulation.node(member).commitIndex()))
                .orElse(1);
    }

    private void send(final SimNode node) {
        final SimConnection connection = new SimConnection(simulation, this, node, random.split());
        if (!connection.open()) {
            return;
        }
        final PlainRead.Start start = anyStart();
        final long count = random.percent(20) ? 0 : random.between(1, MOST_COUNT);
        final boolean isStale = random.percent(60);
        final long nowNs = simulation.queue().nowNs();
        final long patienceNs = PATIENCE_TIMEOUTS * simulation.plan().electionTimeoutNs;
        request = new Request(
                connection,
                new ReplyParser(),
                new PlainRead(start, simulation.invariants().member(node.id())),
                count,
                isStale ? simulation.invariants().member(node.id()).commitIndex() : committed.lastIndex(),
                node.isTableReady(),
                nowNs + (count == 0 ? random.below(100) * patienceNs / 100 : patienceNs));
        final String words = (count == 0 ? "TAIL " + start : "READ " + start + " COUNT " + count)
                + (count > 0 && random.percent(20) ? " BLOCK " + random.between(1, 200) : "")
                + (isStale ? " STALE" : "");
        simulation.trace(node.id(), "is asked by client", id, 0, 0, words);
        connection.send(words, RequestWording.words(words, null));
        stallSometimes(connection, patienceNs);
    }

    /** Entries may be carried, moved or trimmed under a reply that has started. */
    private void stallSometimes(final SimConnection connection, final long patienceNs) {
        if (random.percent(10) && simulation.happens(Fault.SLOW_READER)) {
            connection.stall();
            simulation.queue().after(random.between(0, patienceNs), connection::resume);
        }
    }

    private PlainRead.Start anyStart() {
        final long last = committed.lastIndex();
        final boolean isAll = random.percent(15);
        if (last == 0 || random.percent(30)) {
            return new PlainRead.Start(0, false, isAll);
        }
        final long trimPoint = Math.min(last, committed.plainTrimmedBefore(last));
        final long index = random.between(random.percent(80) ? trimPoint : 1, last);
        return random.percent(35)
                ? new PlainRead.Start(committed.entry(index).timestampMs() + random.below(2), true, isAll)
                : new PlainRead.Start(index, false, isAll);
    }

    private void hangUp() {
        if (request != null) {
            request.connection().close();
            request = null;
        }
    }

    @Override
    public void onClosed(final SimConnection which) {
        if (request != null && request.connection() == which) {
            request = null;
        }
    }

    @Override
    public void onBytes(final SimConnection which, final byte[] bytes) {
        int offset = 0;
        while (request != null
                && request.connection() == which
                && request.parser().parse(bytes, offset, bytes.length)) {
            offset += request.parser().consumed();
            simulation.trace(
                    which.member(), "answers client", id, 0, 0, request.parser().reply());
            onReply(request, request.parser().reply());
        }
    }

    private void onReply(final Request asked, final Reply reply) {
        if (reply instanceof Reply.Failure failure) {
            onFailure(asked, failure);
            hangUp();
        } else if (reply instanceof Reply.Array entry && asked.count() == 0) {
            rule.onEntry(asked.read(), entry);
            count(asked, entry);
        } else if (reply instanceof Reply.Array page) {
            rule.onPage(asked.read(), page.values(), asked.count(), asked.endIndex());
            page.values().stream().findFirst().ifPresent(entry -> count(asked, (Reply.Array) entry));
            hangUp();
        }
    }

    private void onFailure(final Request asked, final Reply.Failure failure) {
        if (failure.code().equals("TRIMMED")) {
            if (asked.read().isReplayFromTheStart()) {
                simulation.reached(Outcome.REPLAY_TRIMMED);
            }
            rule.onTrimmed(asked.read(), failure);
        } else if (!Set.of("NOTLEADER", "NOLEADER").contains(failure.code())) {
            throw new AssertionError(asked.read() + " is told " + failure.text());
        }
    }

    private void count(final Request asked, final Reply.Array entry) {
        final SimNode node = simulation.node(asked.connection().member());
        final long index = ((Reply.Number) entry.values().get(0)).value();
        if (!node.isUp() || index > node.log().baseIndex()) {
            return;
        }
        simulation.reached(
                node.role() == RoleKind.LEADER
                        ? Outcome.CARRIED_ENTRY_READ_ON_LEADER
                        : Outcome.CARRIED_ENTRY_READ_ON_FOLLOWER);
        if (!asked.wasReady()) {
            simulation.reached(Outcome.CARRIED_ENTRY_AWAITED);
        }
    }
}
