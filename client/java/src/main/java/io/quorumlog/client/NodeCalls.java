package io.quorumlog.client;

import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.StatusText;
import io.quorumlog.codec.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Runs requests on a node that serves them, in the caller's thread and within its time. Thread-safe. */
@NullMarked
final class NodeCalls implements AutoCloseable {
    /** Election timeouts for which a leader may work on a transfer or a membership change. That is not idle time. */
    private static final int SILENT_TIMEOUTS = 6;

    private final LeaderFinder finder;
    private final CallTime callTime;
    private final ConnectionPool pool;

    NodeCalls(final LeaderFinder finder, final CallTime callTime, final ConnectionPool pool) {
        this.finder = finder;
        this.callTime = callTime;
        this.pool = pool;
    }

    /** Runs a command that does not block. */
    Reply call(final CallKind kind, final byte[] frame) {
        return call(kind, frame, 0);
    }

    /**
     * Runs a command that may block for this long.
     *
     * @throws UncertainException if it is a change that may or may not take effect
     */
    Reply call(final CallKind kind, final byte[] frame, final long blockNs) {
        return certain(pipeline(kind, List.of(frame), blockNs).getFirst());
    }

    /** Returns the replies to the first commands, at least one. Those of a change may be UNCERTAIN. The others have had no effect. */
    List<Reply> pipeline(final CallKind kind, final List<byte[]> frames, final long blockNs) {
        final List<Reply> replies =
                repeat(kind, frames, blockNs, all -> all.stream().allMatch(Replies::needsAnotherLeader));
        // A refused command may be sent again only if no later one can have taken effect, so that the order holds.
        while (Replies.needsAnotherLeader(replies.getLast())) {
            replies.removeLast();
        }
        return replies;
    }

    /** Runs all commands on the leader, each at most once. */
    List<Reply> allOnce(final List<byte[]> frames) {
        final List<Reply> replies = new ArrayList<>();
        while (replies.size() < frames.size()) {
            try {
                pipeline(CallKind.CHANGE, frames.subList(replies.size(), frames.size()), 0)
                        .forEach(reply -> replies.add(certain(reply)));
            } catch (UnavailableException | AccessException e) {
                if (replies.isEmpty() || e instanceof HistoryChangedException) {
                    throw e;
                }
                throw new UncertainException("only the first " + replies.size() + " of " + frames.size()
                        + " commands ran: " + e.getMessage());
            }
        }
        return replies;
    }

    private static Reply certain(final Reply reply) {
        if (reply instanceof Reply.Failure failure && Replies.isUncertain(failure)) {
            throw new UncertainException(failure.text() + "; the command may or may not take effect");
        }
        return reply;
    }

    /** Returns the reply to EXEC, or the first error. */
    Reply transaction(final List<byte[]> commands) {
        final List<byte[]> frames = new ArrayList<>(commands);
        frames.addFirst(Requests.of("MULTI"));
        frames.add(Requests.of("EXEC"));
        return outcome(repeat(CallKind.CHANGE, frames, 0, replies -> Replies.needsAnotherLeader(outcome(replies))));
    }

    private static Reply outcome(final List<Reply> replies) {
        return replies.stream()
                .filter(Reply.Failure.class::isInstance)
                .findFirst()
                .orElse(replies.getLast());
    }

    /**
     * Sends the commands until a node serves them. If a repeat is not safe, it sends them again only if they were refused.
     *
     * @param isRefused whether these replies prove that none of the commands has had an effect
     */
    private List<Reply> repeat(
            final CallKind kind,
            final List<byte[]> frames,
            final long blockNs,
            final Predicate<List<Reply>> isRefused) {
        final CallTime time = callTime.begin(blockNs);
        final NodeSearch search = new NodeSearch(finder, pool, kind, time);
        return search.serve(connection -> {
            final long endNs = time.endNs();
            final List<Reply> replies = exchange(search, connection, frames, blockNs, time);
            if (kind.isRepeatSafe() ? replies.stream().noneMatch(NodeCalls::isUnserved) : !isRefused.test(replies)) {
                return replies;
            }
            time.setBack(endNs); // A failed attempt is no progress, or an idle timeout would never end in an outage.
            return null;
        });
    }

    private static boolean isUnserved(final Reply reply) {
        return Replies.needsAnotherLeader(reply) || Replies.isUncertain(reply);
    }

    /** Makes one attempt on a connection that this search has found. Each reply that is lost becomes the error UNCERTAIN. */
    List<Reply> exchange(
            final NodeSearch search,
            final NodeConnection connection,
            final List<byte[]> frames,
            final long blockNs,
            final CallTime time) {
        final CallKind kind = search.kind();
        final ByteArrayOutputStream request = new ByteArrayOutputStream();
        frames.forEach(request::writeBytes);
        if (kind == CallKind.READ) {
            finder.cluster().survivor().onRead();
        }
        final List<Reply> replies = new ArrayList<>();
        try {
            expectSilence(connection, kind, blockNs, time);
            connection.send(request.toByteArray(), time.endNs());
            while (replies.size() < frames.size()) {
                // Only a request that can be repeated has anything to gain from giving up before the call's time ends.
                replies.add(
                        kind.isRepeatSafe()
                                ? connection.receive(time, blockNs + search.patienceNs(connection))
                                : connection.receiveLarge(time));
            }
            search.onReplies(connection, replies);
        } catch (IOException e) {
            search.onLoss(connection, e);
            replies.addAll(Collections.nCopies(frames.size() - replies.size(), inPlaceOfReply(connection, kind, e)));
        }
        return replies;
    }

    /** Sets how long the node may work on the request before the other members are asked for the leader. */
    private void expectSilence(
            final NodeConnection connection, final CallKind kind, final long blockNs, final CallTime time) {
        long silenceNs = kind == CallKind.NODE_CHANGE ? Deadlines.NEVER_NS : blockNs;
        if (kind == CallKind.ADMINISTRATION) {
            final long timeoutMs = StatusText.number(connection.status(), "election_timeout_ms");
            silenceNs = TimeUnit.MILLISECONDS.toNanos(SILENT_TIMEOUTS * timeoutMs);
            time.onMoved(System.nanoTime() + silenceNs);
        }
        if (kind == CallKind.CHANGE || kind == CallKind.ADMINISTRATION) {
            finder.watch().guardChange(connection, silenceNs);
        } else {
            finder.watch().guard(connection, silenceNs);
        }
    }

    /** A READ that is cut short returns the entries that have arrived. */
    private static Reply inPlaceOfReply(final NodeConnection connection, final CallKind kind, final IOException e) {
        final List<Reply> entries = kind == CallKind.READ ? connection.takeElements() : List.of();
        return entries.isEmpty()
                ? new Reply.Failure("UNCERTAIN no reply from " + connection.address() + ": " + LeaderFinder.inWords(e))
                : new Reply.Array(entries);
    }

    /** Closes the idle connections. Calls in progress continue. */
    @Override
    public void close() {
        finder.watch().close();
        pool.close();
    }
}
