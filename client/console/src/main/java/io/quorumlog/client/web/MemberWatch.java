package io.quorumlog.client.web;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.RefusedException;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Asks the node at one address how it is, on a thread of its own, so that a silent one holds up nobody else's figures.
 * {@link ClusterWatch} says when.
 */
final class MemberWatch implements Runnable {
    private static final long ANSWER_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long FIRST_PATIENCE_MS = 10_000;
    private static final long LONGEST_PATIENCE_MS = 60_000;

    /**
     * What is known of the node.
     *
     * @param problem why it does not answer; null if it does.
     * @param heardMs when it answered last, by the watch's clock; when it was asked first if it never did.
     * @param status as it said last; null if it never did.
     * @param sample its figures of the last full second; null if there are none.
     */
    record State(String problem, long heardMs, Status status, Sample sample) {
        boolean answers() {
            return problem == null;
        }
    }

    /**
     * Counters of a node, which say something by their difference to earlier ones.
     *
     * @param atNs {@link System#nanoTime()}.
     * @param metrics none if the user may not read them.
     */
    record Sample(long atNs, long appends, Metrics metrics) {}

    private final ClusterWatch cluster;
    private final String address;
    private final Access access;
    private volatile State state; // null: it was not asked yet, or not for long
    private volatile boolean closed;
    private volatile boolean isRestricted;
    private long askedMs = ClusterWatch.NEVER; // guarded by the cluster's watch

    private NodeConnection link;
    private boolean isReplyOwed;
    private boolean isRefused; // then it is asked less often, for each time is a login
    private long openedMs;
    private long patienceMs = FIRST_PATIENCE_MS;
    private boolean hasMetrics = true; // unless the user may not read them
    private boolean hasEvents = true;
    private boolean hasToldEvents; // on this link

    MemberWatch(ClusterWatch cluster, String address, Access access) {
        this.cluster = cluster;
        this.address = address;
        this.access = access;
    }

    String address() {
        return address;
    }

    State state() {
        return state;
    }

    /** Whether the user has the role {@code streams}, and so may not read the metrics. */
    boolean isRestricted() {
        return isRestricted;
    }

    boolean isClosed() {
        return closed;
    }

    /** When it was asked last; only for {@link ClusterWatch}, which decides when it is asked next. */
    long askedMs() {
        return askedMs;
    }

    void askedMs(long nowMs) {
        askedMs = nowMs;
    }

    /** Ends the thread when it has finished what it is at. */
    void close() {
        closed = true;
    }

    @Override
    public void run() {
        try {
            ClusterWatch.Turn turn = ClusterWatch.Turn.NONE;
            while (turn != ClusterWatch.Turn.END) {
                turn = cluster.awaitTurn(this, turn);
                if (turn == ClusterWatch.Turn.REST || turn == ClusterWatch.Turn.END) {
                    hangUp();
                    state = null;
                } else if (turn == ClusterWatch.Turn.FULL || !isRefused) {
                    ask(turn == ClusterWatch.Turn.FULL);
                }
            }
        } catch (InterruptedException e) {
            hangUp(); // nobody interrupts this thread but to end the program
        }
    }

    private void ask(boolean isFull) {
        long nowMs = cluster.nowMs();
        State before = state;
        State next;
        isRefused = false;
        try {
            next = answer(nowMs, before, isFull);
            patienceMs = FIRST_PATIENCE_MS;
        } catch (SocketTimeoutException e) {
            next = failed(before, nowMs, "connected, but not responding");
            // Connecting anew each second would fill a paused node's queue; but a cut line may never carry the answer.
            if (cluster.nowMs() - Math.max(openedMs, next.heardMs()) > patienceMs) {
                hangUp();
                patienceMs = Math.min(2 * patienceMs, LONGEST_PATIENCE_MS);
            }
        } catch (IOException | RuntimeException e) {
            isRefused = e instanceof RefusedException;
            hangUp();
            next = failed(before, nowMs, inWords(e));
        }
        synchronized (cluster) { // Otherwise a page could see the answer without the members that it lists.
            state = next;
            cluster.onNews();
        }
    }

    private static State failed(State before, long nowMs, String problem) {
        return before == null
                ? new State(problem, nowMs, null, null)
                : new State(problem, before.heardMs(), before.status(), before.sample());
    }

    private State answer(long nowMs, State before, boolean isFull) throws IOException {
        if (link == null) {
            openedMs = nowMs;
            link = connect();
        } else if (isReplyOwed) {
            receive(); // to a question of some time ago
        }
        isReplyOwed = true;
        link.greet(System.nanoTime() + ANSWER_NS);
        isReplyOwed = false;
        Status status = new Status(link.status());
        Sample sample = before == null ? null : before.sample();
        if (isFull) {
            long atNs = System.nanoTime();
            Metrics metrics = hasMetrics ? metrics(ask("METRICS")) : Metrics.NONE;
            sample = new Sample(atNs, status.number("appends_total"), metrics);
        }
        // An election is to be seen at once, all else within a second.
        if (hasEvents && (isFull || before == null || before.status() == null || status.isLater(before.status()))) {
            events(status.id(), cluster.history(status));
        }
        return new State(null, nowMs, status, sample);
    }

    private NodeConnection connect() throws IOException {
        try {
            return NodeConnection.open(ServerAddress.parse(address), access, System.nanoTime() + ANSWER_NS);
        } catch (SocketTimeoutException e) {
            throw new ConnectException(e.getMessage()); // it is not silent: nobody was reached
        }
    }

    private Metrics metrics(Reply reply) throws IOException {
        if (reply instanceof Reply.Failure failure) {
            hasMetrics = false;
            isRestricted = failure.code().equals("NOPERM");
            return Metrics.NONE;
        }
        isRestricted = false;
        return new Metrics(text(reply));
    }

    private void events(int node, EventHistory history) throws IOException {
        // A node that was started anew counts from 1 again, and then this link is new.
        Reply newer = ask("EVENTS " + (hasToldEvents ? history.last() + 1 : 0));
        if (newer instanceof Reply.Failure) {
            hasEvents = false;
            return;
        }
        List<NodeEvent> events = NodeEvent.of(node, newer);
        if (!events.isEmpty()) {
            history.update(hasToldEvents ? NodeEvent.of(node, ask("EVENTS 0")) : events);
        }
        hasToldEvents = true;
    }

    private Reply ask(String question) throws IOException {
        link.send(Requests.of(question.split(" ")), System.nanoTime() + ANSWER_NS);
        isReplyOwed = true;
        return receive();
    }

    private Reply receive() throws IOException {
        Reply reply = link.receive(CallTime.until(System.nanoTime() + Deadlines.NEVER_NS), ANSWER_NS);
        isReplyOwed = false;
        return reply;
    }

    private static String text(Reply reply) throws IOException {
        if (reply instanceof Reply.Bulk bulk) {
            return bulk.text();
        }
        throw new IOException(reply instanceof Reply.Failure failure ? failure.text() : "not a quorumlog node");
    }

    private void hangUp() {
        if (link != null) {
            link.close();
            link = null;
        }
        isReplyOwed = false;
        hasMetrics = true;
        hasEvents = true;
        hasToldEvents = false;
    }

    private static String inWords(Exception e) {
        if (e instanceof UnknownHostException) {
            return "unknown host";
        }
        if (e instanceof RefusedException) {
            return e.getMessage();
        }
        if (e instanceof ConnectException && String.valueOf(e.getMessage()).contains("refused")) {
            return "connection refused";
        }
        String message = e.getMessage();
        return message == null ? e.getClass().getSimpleName() : message.toLowerCase(Locale.ROOT);
    }
}
