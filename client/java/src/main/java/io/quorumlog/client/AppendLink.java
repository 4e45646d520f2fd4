package io.quorumlog.client;

import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The pipeline's connection to a node. It writes appends in order, takes replies in order, and knows which appends have
 * left this process. Used by the pipeline's thread.
 */
final class AppendLink {
    /** After this long without an answer to the appends in flight, those that wait go elsewhere. */
    static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * After this long without a byte from the node, the link is asked for a sign of life before it is given an append.
     */
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int OUT_BYTES = 64 * 1024;

    /** Further attempts of an append do not extend an idle timeout. A leader that never commits would do so forever. */
    private static final int ATTEMPTS_WITH_PROGRESS = 2;

    private final NodeConnection connection;
    private final long silenceNs;
    private final long patienceNs;
    private final CallTime time; // of the appends on this link
    private final CallTime line; // of all appends, on whichever link
    private final SendWindow window;
    private final ByteBuffer out = ByteBuffer.allocateDirect(OUT_BYTES);
    private final Deque<AppendCall> unanswered = new ArrayDeque<>(); // in the order of their replies
    private final Deque<AppendCall> unexpired = new ArrayDeque<>(); // those of them whose callers still wait
    private OnceHead appendHead; // of the writer that was used last, or null
    private OnceHead appendIfHead;
    private byte[] entering; // of the last of unanswered, if not all of it has fitted into out yet
    private int entered; // bytes of entering
    private long enteredPosition; // bytes ever put into out
    private long writtenPosition; // bytes ever taken by the socket
    private long answeredPosition; // end of the last append that was answered
    private long waitingSinceNs; // last sign of life, or when the oldest unanswered was given to an idle link
    private boolean probing; // a PING is on its way, and nothing else
    private boolean retired;
    private boolean isDeposed;

    /**
     * @param line the time of all appends, which moves on with this link
     * @param silenceNs at least {@link #SILENCE_NS}
     * @param patienceNs how long this node may take for any answer
     */
    AppendLink(NodeConnection connection, CallTime line, long silenceNs, long patienceNs) {
        this.connection = connection;
        this.silenceNs = Math.max(silenceNs, patienceNs);
        this.patienceNs = patienceNs;
        this.time = line.begin(0);
        this.line = line;
        this.window = new SendWindow(line.timeoutNs());
        this.waitingSinceNs = connection.lastHeardNs();
    }

    ServerAddress address() {
        return connection.address();
    }

    boolean isIdle() {
        return unanswered.isEmpty() && !probing;
    }

    /** Takes no more appends; goes on until those it has are answered. */
    void retire() {
        retired = true;
    }

    /** Whether something has been waiting for an answer for too long. */
    boolean isSilent(long nowNs) {
        return !isIdle() && nowNs - silentAtNs() >= 0;
    }

    /** When {@link #isSilent} becomes true if nothing comes; only if not idle. */
    long silentAtNs() {
        return waitingSinceNs + (probing ? patienceNs : silenceNs + window.allowanceNs(unanswered.peek().frame.length));
    }

    boolean isProbing() {
        return probing;
    }

    /** Whether it waits for replies, and another link could safely repeat the requests. */
    boolean isRepeatable() {
        return isAwaited()
                ? unexpired.peek().writerId != 0
                : !unanswered.isEmpty() && unanswered.peek().isControl();
    }

    /** Whether it waits for replies that can be given up at once if another node leads. */
    boolean canBeGivenUp() {
        return probing || isRepeatable();
    }

    /** When the other members are asked for the leader if nothing comes; only if not idle. */
    long overdueAtNs() {
        return waitingSinceNs + LeaderWatch.OVERDUE_NS;
    }

    /** Asks the watch for another leader if a reply is overdue. */
    void checkLeader(LeaderWatch watch, long nowNs) {
        isDeposed = !isIdle() && nowNs - overdueAtNs() >= 0 && watch.isDeposed(connection);
    }

    /** Whether the last {@link #checkLeader} has found another leader. */
    boolean isDeposed() {
        return isDeposed;
    }

    /** Sends a control request on an idle link. */
    void send(AppendCall control, long nowNs) throws IOException {
        begin(control, nowNs);
        write(null, nowNs);
    }

    /**
     * Writes appends as far as they fit and the socket takes them; asks for a sign of life first if the link was quiet.
     *
     * @param waiting supplies further appends; null if there are none.
     */
    void write(Sequencer waiting, long nowNs) throws IOException {
        boolean more = !retired && !probing && waiting != null && waiting.peek(this) != null;
        if (more && isIdle() && nowNs - connection.lastHeardNs() > QUIET_NS) {
            probing = true;
            waitingSinceNs = nowNs;
            out.put(Requests.PING);
            enteredPosition += Requests.PING.length;
            more = false;
        }
        boolean all = false;
        while (!all) {
            fill(more ? waiting : null, nowNs);
            if (out.position() == 0 && !connection.hasUnwritten()) {
                break;
            }
            out.flip();
            int written = connection.write(out);
            writtenPosition += written;
            if (written > 0 && isProgress()) {
                // The bytes may still be in the system's buffer, and leave it unseen.
                onMoved(nowNs + window.allowanceNs(writtenPosition - answeredPosition));
            }
            all = out.hasRemaining() || connection.hasUnwritten(); // the socket takes no more
            out.compact();
        }
        connection.awaitWritable(out.position() > 0 || connection.hasUnwritten());
    }

    private void fill(Sequencer waiting, long nowNs) {
        while (out.hasRemaining()) {
            if (entering == null) {
                boolean hasRoom = waiting != null && out.remaining() > OnceHead.MAX_BYTES;
                AppendCall call = hasRoom ? waiting.peek(this) : null;
                if (call == null || !call.isControl() && !mayBegin(call, nowNs)) {
                    return;
                }
                waiting.take(call);
                begin(call, nowNs);
            }
            int room = Math.min(out.remaining(), entering.length - entered);
            out.put(entering, entered, room);
            entered += room;
            enteredPosition += room;
            if (entered == entering.length) {
                entering = null;
            }
        }
    }

    /**
     * Whether an append would be answered in time, behind those that are on their way. If not, it stays here: as long
     * as it was not sent, its outcome is certain.
     */
    private boolean mayBegin(AppendCall call, long nowNs) {
        return unanswered.isEmpty()
                || enteredPosition - answeredPosition + call.frame.length <= window.bytes()
                        && time.endNs(call.deadlineNs) - nowNs > window.longestAnswerNs();
    }

    private boolean isProgress() {
        AppendCall oldest = unanswered.peek();
        return oldest == null || !oldest.isControl() && oldest.attempts <= ATTEMPTS_WITH_PROGRESS;
    }

    private void onMoved(long nowNs) {
        time.onMoved(nowNs);
        line.onMoved(nowNs);
    }

    private void begin(AppendCall call, long nowNs) {
        if (unanswered.isEmpty()) {
            waitingSinceNs = nowNs;
        }
        entering = call.frame;
        entered = 0;
        if (call.batch != null) {
            entering = call.batch.begin(call.writerId, call.number);
        } else if (call.writerId != 0) {
            OnceHead head = headOf(call);
            int length = head.encode(call.number);
            out.put(head.bytes(), 0, length);
            enteredPosition += length;
            entered = head.replacedBytes();
        }
        call.endPosition = enteredPosition + entering.length - entered;
        call.sentNs = nowNs;
        unanswered.add(call);
        if (!call.isControl()) {
            unexpired.add(call);
        }
    }

    private OnceHead headOf(AppendCall call) {
        if (appendHead == null || appendHead.writerId() != call.writerId) {
            appendHead = new OnceHead(false, call.writerId);
            appendIfHead = new OnceHead(true, call.writerId);
        }
        return call.kind == AppendCall.Kind.APPEND ? appendHead : appendIfHead;
    }

    /** Takes what the node sent; each reply with its append goes to the consumer, but for those that came too late. */
    void read(BiConsumer<AppendCall, Reply> answered) throws IOException {
        while (connection.read()) {
            waitingSinceNs = connection.lastHeardNs();
            if (isProgress()) {
                onMoved(waitingSinceNs);
            }
            for (Reply reply = connection.nextReply(); reply != null; reply = connection.nextReply()) {
                answer(reply, answered);
            }
        }
    }

    private void answer(Reply received, BiConsumer<AppendCall, Reply> answered) throws IOException {
        if (probing) {
            probing = false;
            answeredPosition = enteredPosition;
            return;
        }
        AppendCall call = unanswered.peek();
        Reply reply = call == null || call.batch == null ? received : call.batch.onReply(received);
        if (reply == null) {
            return;
        }
        if (call == null || call.endPosition > writtenPosition) {
            throw new IOException("sent a reply before the request was complete");
        }
        if (!isProgress() && !(reply instanceof Reply.Failure)) {
            onMoved(waitingSinceNs);
        }
        unanswered.poll();
        answeredPosition = call.endPosition;
        if (call.isControl()) {
            answered.accept(call, reply);
            return;
        }
        window.onAnswer(call.frame.length, call.sentNs, waitingSinceNs);
        if (!call.expired) {
            unexpired.poll(); // it is the first there too: both are in the order of the replies
            answered.accept(call, reply);
        }
    }

    /**
     * The next append whose deadline has passed, or null. Its reply is still waited for, so that each later reply finds
     * its append.
     */
    AppendCall expire(long nowNs) {
        AppendCall call = unexpired.peek();
        if (call == null || time.endNs(call.deadlineNs) - nowNs > 0) {
            return null;
        }
        call.expired = true;
        return unexpired.poll();
    }

    /** Whether a caller still waits for one of its appends. */
    boolean isAwaited() {
        return !unexpired.isEmpty();
    }

    /** Deadline of the oldest append whose caller still waits; only if {@link #isAwaited}. */
    long nextDeadlineNs() {
        return time.endNs(unexpired.peek().deadlineNs);
    }

    /**
     * Closes the connection and gives back every append whose caller still waits, in order.
     *
     * @param sent takes those of which the node may have got all bytes: uncertain.
     * @param unsent takes those of which it certainly did not.
     */
    void close(Consumer<AppendCall> sent, Deque<AppendCall> unsent) {
        connection.close();
        for (AppendCall call : unexpired) {
            if (call.endPosition <= writtenPosition) {
                sent.accept(call);
            } else {
                unsent.add(call);
            }
        }
        unanswered.clear();
        unexpired.clear();
        entering = null;
    }
}
