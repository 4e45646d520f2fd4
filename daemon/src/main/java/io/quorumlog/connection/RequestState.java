package io.quorumlog.connection;

import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.RequestPart;
import io.quorumlog.request.Result;
import io.quorumlog.stream.StreamOperations;
import io.quorumlog.stream.index.Prefetcher;
import io.quorumlog.stream.index.StreamId;
import java.util.List;

/**
 * What the pipeline keeps between the attempts of a connection's current request. A command whose changes exceed a batch
 * runs in parts, one per iteration, and only each part is atomic.
 */
public final class RequestState {
    private final Prefetcher prefetcher = new Prefetcher();

    /** The last message that a trim in parts has examined. Another leader starts again. */
    public final StreamId examined = new StreamId();

    boolean isRetry;
    long firstSeenNs;
    public long lastAttemptNs;

    /** The fresh read that was requested after the request had arrived; 0 if there is none. */
    long freshRead;
    // Offsets in the connection's input: what has arrived, and what had when that read was requested.
    long arrived;
    long freshUpTo;

    /** Whether the current request has asked for that read itself, and does not share it with an earlier one. */
    boolean ownsFreshRead;

    /** The leader's commit index for that read; 0 until it is known. */
    long readIndex;

    /** After a wait for a leader has run out, the requests that are read until this time share that wait. */
    long sharedWaitEndNs = Long.MIN_VALUE;

    boolean sharesWait;
    boolean hasSuccessor;
    long sharedUpTo;

    long freshStartNs;
    /** Whether that is a read of streams. */
    boolean isStreamRead;

    /** Whether the current request is a library's {@code XREAD BLOCK 0}, whose caller expects only messages or a disconnect. */
    public boolean quitsWithoutLeader;

    /** Set by {@link CommandContext#mayRetry}. */
    long retriesEndNs = Long.MIN_VALUE;

    /** Of the last attempt. */
    long term;

    private int position;
    private long total;
    private int changedParts;
    private List<RequestPart> resumed = List.of();

    /** Lets the next request continue after the parts that an earlier leader has committed. */
    public void resume(final List<RequestPart> parts, final long currentTerm) {
        final RequestPart last = parts.get(parts.size() - 1);
        resumed = parts;
        term = currentTerm;
        position = last.position();
        total = last.count();
        changedParts = parts.size();
    }

    public List<RequestPart> resumed() {
        return resumed;
    }

    /** The sum of the earlier parts' counts. */
    public long total() {
        return total;
    }

    /** The next request has been waiting on another member since this time. */
    public void arrivedAt(final long ns) {
        isRetry = true;
        firstSeenNs = ns;
    }

    /** A pipeline's reads share the fresh read that was requested after they had all arrived. */
    public void onOffered(final long requestEnd, final long inputEnd, final long nowNs) {
        sharedUpTo = nowNs < sharedWaitEndNs ? inputEnd : sharedUpTo;
        sharesWait = requestEnd <= sharedUpTo;
        hasSuccessor = requestEnd < inputEnd;
        arrived = inputEnd;
        freshRead = requestEnd <= freshUpTo ? freshRead : 0;
    }

    /** Keeps the request from using the fresh read of an earlier one. */
    public void requireOwnFreshRead() {
        freshRead = ownsFreshRead ? freshRead : 0;
    }

    /** The leader's commit index when it learned of this request; {@link Long#MAX_VALUE} if it did not ask for that itself. */
    public long readIndex() {
        return ownsFreshRead && readIndex > 0 ? readIndex : Long.MAX_VALUE;
    }

    /** A request has reached a leader, so later ones wait for themselves again. */
    public void onLeaderReached() {
        sharedWaitEndNs = Long.MIN_VALUE;
        sharedUpTo = 0;
        sharesWait = false;
    }

    public Prefetcher prefetcher() {
        return prefetcher;
    }

    /** The argument at which the next part starts; 0 before the first part. */
    public int position() {
        return position;
    }

    /** How many of the earlier parts have changed something. */
    public int changedParts() {
        return changedParts;
    }

    /**
     * Ends a part. The last one's value is the sum of all counts.
     *
     * @param count of the things that it has changed, or {@link StreamOperations#NOT_ACCEPTED}
     * @param rest the arguments that are left
     */
    public Result endPart(final int count, final ArgumentCursor rest, final Result result) {
        if (count == StreamOperations.NOT_ACCEPTED) {
            return result.changed(false);
        }
        position = rest.position();
        return endPart(count, !rest.hasNext(), result.changes(count > 0 ? 1 : 0));
    }

    /** The same for a part whose change, if it has made one, is noted in the result. */
    public Result endPart(final long count, final boolean isLast, final Result result) {
        total += count;
        if (isLast) {
            return result.integer(total);
        }
        changedParts += result.changes();
        prefetcher.reset();
        return result.outcome(Outcome.YIELD);
    }

    /** Forgets all parts. */
    public void restart() {
        position = 0;
        total = 0;
        changedParts = 0;
        resumed = List.of();
        prefetcher.reset();
        examined.set(0, 0);
    }
}
