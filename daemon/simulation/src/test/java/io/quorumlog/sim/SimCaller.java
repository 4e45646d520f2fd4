package io.quorumlog.sim;

import io.quorumlog.client.internal.ReplyParser;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A client's pipelined connection: passes each reply to the handler of its request. Handlers are dropped when it closes. */
final class SimCaller implements SimConnection.Client {
    private static final int PATIENCE_TIMEOUTS = 5;

    private final Simulation simulation;
    private final int id;
    private final SimRandom random;
    private final ArrayDeque<Consumer<Reply>> handlers = new ArrayDeque<>();
    private SimConnection connection;
    private ReplyParser parser;
    private int likelyLeader = 1;
    private long lastAnswerNs;
    private long busySinceNs;

    SimCaller(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.id = id;
        this.random = random;
    }

    /** Whether it has a connection. Closes one that has been silent for too long. */
    boolean checkConnection() {
        if (connection == null) {
            return false;
        }
        connection.checkDeadline();
        final long silenceNs = simulation.queue().nowNs() - lastAnswerNs;
        if (!isIdle()
                && silenceNs
                        > simulation.patienceNs((simulation.has(Feature.FORWARDING) ? 3 : 1) * PATIENCE_TIMEOUTS)) {
            tryAnotherMember();
        }
        return connection != null;
    }

    boolean connectToLeader() {
        final boolean isConnected = connectTo(likelyLeader);
        likelyLeader = isConnected ? likelyLeader : anyMember();
        return isConnected;
    }

    boolean connectTo(final int member) {
        final SimConnection attempt = new SimConnection(simulation, this, simulation.node(member), random.split());
        connection = attempt.open() ? attempt : null;
        parser = new ReplyParser();
        return connection != null;
    }

    /** The member that it is connected to. */
    int member() {
        return connection.member();
    }

    SimConnection connection() {
        return connection;
    }

    int anyMember() {
        return simulation.anyNode(random);
    }

    boolean isIdle() {
        return handlers.isEmpty();
    }

    int inFlight() {
        return handlers.size();
    }

    /** @param what describes the request in the trace */
    void send(final Object what, final byte[] request, final Consumer<Reply> handler) {
        simulation.trace(connection.member(), "is asked by client", id, 0, 0, what);
        if (isIdle()) {
            busySinceNs = simulation.queue().nowNs();
            lastAnswerNs = busySinceNs;
        }
        handlers.add(handler);
        connection.send(what, request);
    }

    /** Handles an error that asks for a repeat, and returns false for any other. It often stays, to see the node elected. */
    boolean redirect(final Reply.Failure failure) {
        switch (failure.code()) {
            case "NOTLEADER" ->
                likelyLeader = Integer.parseInt(failure.message().split(" ")[0]);
            case "NOLEADER", "UNCERTAIN" -> likelyLeader = anyMember();

            default -> {
                return isOutOfSpace(failure) || isTimedOut(failure);
            }
        }
        if (simulation.isHealed() || random.percent(failure.code().equals("NOTLEADER") ? 50 : 10)) {
            hangUp();
        }
        return true;
    }

    /** Whether an error rightly says that a disk is full. */
    boolean isOutOfSpace(final Reply.Failure failure) {
        return (failure.code().equals("OOM")
                        || failure.text().startsWith("EXECABORT Transaction discarded because of: OOM"))
                && simulation.mayLackSpace();
    }

    /** Whether an error rightly says that a transaction took too long. A pause of the leader counts as run time. */
    boolean isTimedOut(final Reply.Failure failure) {
        return failure.text().startsWith("EXECABORT this transaction may run for at most 10 s")
                && simulation.queue().nowNs() - busySinceNs > TimeUnit.SECONDS.toNanos(10);
    }

    void tryAnotherMember() {
        likelyLeader = anyMember();
        hangUp();
    }

    void hangUp() {
        if (connection != null) {
            connection.close();
            onClosed(connection);
        }
    }

    @Override
    public void onClosed(final SimConnection which) {
        if (which == connection) {
            connection = null;
            handlers.clear();
        }
    }

    @Override
    public void onBytes(final SimConnection which, final byte[] bytes) {
        int offset = 0;
        while (which == connection && parser.parse(bytes, offset, bytes.length)) {
            offset += parser.consumed();
            lastAnswerNs = simulation.queue().nowNs();
            final Reply reply = parser.reply();
            simulation.trace(connection.member(), "answers client", id, 0, 0, reply);
            connection.onAnswered();
            handlers.remove().accept(reply);
        }
    }
}
