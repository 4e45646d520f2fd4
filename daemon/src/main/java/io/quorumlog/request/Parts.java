package io.quorumlog.request;

import io.quorumlog.log.format.ReadPending;
import io.quorumlog.stream.StreamOperations;
import io.quorumlog.stream.index.Prefetcher;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.WorkBudget;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a request whose changes may exceed one atomic batch. Such a request runs in parts, and only each part
 * is atomic. A part is recorded with its batch, so after a failover the next leader continues with the position, the
 * count and the replies of the committed parts.
 *
 * <p>A command whose reply is a count ends each part with {@link #end}, and its request stays in the input buffer
 * meanwhile. A {@link LongRequest} gets its own instance: from {@link #inSequence} if it works through a list, or from
 * {@link #perPosition} if its reply has a section for each position, such as each stream of an XREADGROUP.
 */
public final class Parts {
    /** How many streams one part of a DEL takes. */
    public static final int MAX_KEYS = 128;

    /** Limits the changes per iteration, because each of them may search the log for an index node. */
    private static final int CHANGES_PER_SLICE = 128;

    private static final StreamId NO_ID = new StreamId();

    /** Passes each part to the node that keeps the request, and can repeat it after a failover. */
    public interface Recorder extends Call {
        /** Whether all changes are staged in one batch, so that there is nothing to resume. */
        boolean isInTransaction();

        /** Whether the request's reply and parts are logged, because its client is on another node. */
        boolean logsReplies();

        /** Makes the next change reserve space in its batch for a logged reply of this size. */
        void reserveReply(int bytes);

        /** Records a part. Must be called after the part's change, and before its batch ends. */
        void record(RequestPart part);
    }

    private final Recorder recorder;
    private final Prefetcher prefetcher = new Prefetcher();
    private final StreamId lastId = new StreamId();
    private int position;
    private long total;
    private int changedParts;
    private @Nullable ReplyPlan reply;

    /** The parts that an earlier leader has committed. Those before {@link #nextResumed} have been used. */
    private List<RequestPart> resumed = List.of();

    private int nextResumed;

    /** Whether the reply can be rebuilt from the recorded parts. */
    private boolean isSplit;

    private int changesInSlice;
    private int slices;

    public Parts(final Recorder recorder) {
        this.recorder = recorder;
    }

    /** Continues after the parts that an earlier leader has committed. */
    public void resume(final List<RequestPart> committed) {
        final RequestPart last = committed.get(committed.size() - 1);
        resumed = committed;
        position = last.position();
        total = last.count();
        changedParts = committed.size();
    }

    /** Forgets all parts. */
    public void restart() {
        position = 0;
        total = 0;
        changedParts = 0;
        resumed = List.of();
        prefetcher.reset();
        lastId.set(0, 0);
    }

    /** Where the next part starts; 0 before the first part. The command defines its meaning. */
    public int position() {
        return position;
    }

    /** The sum of the earlier parts' counts. */
    public long total() {
        return total;
    }

    /** The last message that the earlier parts have examined. A handler may change it. */
    public StreamId lastId() {
        return lastId;
    }

    /** How many of the earlier parts have changed something. */
    public int changedParts() {
        return changedParts;
    }

    /** Loads what the current part needs from the disk. */
    public Prefetcher prefetcher() {
        return prefetcher;
    }

    // Commands whose reply is a count.

    /**
     * Ends a part. After the last part, the result is the sum of all counts.
     *
     * @param count how many items the part has changed, or {@link StreamOperations#NOT_ACCEPTED}
     * @param rest the arguments that are left
     */
    public Result end(final int count, final ArgumentCursor rest, final Result result) {
        if (count == StreamOperations.NOT_ACCEPTED) {
            return result.changed(false);
        }
        return end(count, count > 0, rest, result);
    }

    /** Ends a part that may have changed something without counting it. */
    public Result end(final int count, final boolean hasChanged, final ArgumentCursor rest, final Result result) {
        position = rest.position();
        return end(count, !rest.hasNext(), result.changes(hasChanged ? 1 : 0));
    }

    /** Ends a part whose change, if it has made one, is already noted in the result. */
    public Result end(final long count, final boolean isLast, final Result result) {
        total += count;
        if (isLast) {
            return result.integer(total);
        }
        changedParts += result.changes();
        prefetcher.reset();
        if (result.changes() > 0 && canResume()) {
            recorder.record(new RequestPart(position, total, NO_ID, recorder.newPlan()));
        }
        return result.outcome(Outcome.YIELD);
    }

    // Long requests.

    /**
     * Returns a separate instance for a long request that works through a list. It remains valid after the request is
     * consumed.
     */
    public Parts inSequence() {
        final Parts own = new Parts(recorder);
        own.position = position;
        own.total = total;
        resumed.forEach(part -> own.join(part.reply()));
        return own;
    }

    /** Like {@link #inSequence}, for a request that serves each position separately, in {@link #runSlice}. */
    public Parts perPosition() {
        final Parts own = new Parts(recorder);
        if (!resumed.isEmpty()) {
            own.resumed = resumed.stream()
                    .sorted(Comparator.comparingInt(RequestPart::position))
                    .toList();
        }
        return own;
    }

    /** The joined replies of the parts so far; null before the first part. */
    public @Nullable ReplyPlan reply() {
        return reply;
    }

    /** Whether another leader may continue after the current part. That part then needs an entry, even if it changes nothing. */
    public boolean canResume() {
        return !recorder.isInTransaction();
    }

    /** Makes the next change reserve space in its batch for the part's reply, which has this many bytes and no messages. */
    public void reserve(final int bytes) {
        if (recorder.logsReplies()) {
            recorder.reserveReply(ReplyPlan.PART_BYTES + bytes);
        }
    }

    /** Like {@link #reserve}, for a reply that also has messages of the selected stream. */
    public void reserveWithMessages(final int bytes) {
        if (recorder.logsReplies()) {
            reserve(bytes + recorder.streams().tree().maxSnapshotBytes());
        }
    }

    /**
     * Ends a part of a sequence, whose change is noted in the result, and returns the replies of all parts so far.
     *
     * @param end the position of the next part
     */
    public ReplyPlan add(
            final int end, final long count, final ReplyPlan part, final boolean hasMore, final Result result) {
        position = end;
        total += count;
        isSplit = hasMore || reply != null;
        result.repeatable(isSplit);
        if (isSplit && result.changes() > 0) {
            part.pieces(); // Ends the text, so that join shares it instead of copying it.
            part.compact();
            record(total, NO_ID, part);
        }
        return join(part);
    }

    private ReplyPlan join(final ReplyPlan part) {
        reply = (reply == null ? recorder.newPlan() : reply).addAll(part);
        return reply;
    }

    // Long requests that serve each position separately.

    /** Starts a pass over all positions. {@code maySplit} is false if the request can make only one part. */
    public void beginPass(final boolean maySplit) {
        isSplit = maySplit;
        position = 0;
        slices = 0;
    }

    /**
     * Serves one position after another, until one must wait or the iteration has done enough work.
     *
     * @param serve returns {@link Outcome#TAKEN} when it has finished a position; it may throw {@link ReadPending}
     */
    public Outcome runSlice(final int positions, final IntFunction<Outcome> serve) {
        final WorkBudget work = recorder.streams().work();
        final long end = work.endOfSlice();
        changesInSlice = 0;
        slices++;
        for (; position < positions; position++) {
            if (work.steps() >= end || changesInSlice >= CHANGES_PER_SLICE || (changesInSlice > 0 && !work.mayRead())) {
                return Outcome.YIELD;
            }
            try {
                final Outcome outcome = serve.apply(position);
                if (outcome != Outcome.TAKEN) {
                    return outcome;
                }
            } catch (ReadPending e) {
                // A dry run continues, so that it finds everything that the transaction must load.
                if (!recorder.streams().reader().isDryRun()) {
                    return Outcome.AFTER_DISK_READ;
                }
            }
        }
        return Outcome.TAKEN;
    }

    /** Whether the pass has taken several iterations, between which its streams may have changed. */
    public boolean wasInterrupted() {
        return slices > 1 && !recorder.streams().reader().isDryRun();
    }

    /** Counts an atomic change in the current slice. */
    public void onChange() {
        changesInSlice++;
    }

    /** Notes the slice's changes in its result. */
    public Result endSlice(final Result result) {
        return result.changes(changesInSlice).repeatable(isSplit && result.outcome() == Outcome.TAKEN);
    }

    /** Whether an earlier leader has served a position that this leader has not reached yet. */
    public boolean isResumed() {
        return nextResumed < resumed.size();
    }

    /** The sum of the absolute counts that an earlier leader has reached at the positions after the current one. */
    public long resumedAfterPosition() {
        long sum = 0;
        for (int i = resumed.size() - 1; i >= 0 && resumed.get(i).position() > position; i--) {
            final boolean isLastPart = i == resumed.size() - 1
                    || resumed.get(i + 1).position() != resumed.get(i).position();
            sum += isLastPart ? Math.abs(resumed.get(i).count()) : 0;
        }
        return sum;
    }

    /** The position of the next part from an earlier leader, if that part has this count; otherwise -1. */
    public int resumedPositionWith(final long count) {
        return isResumed() && resumed.get(nextResumed).count() == count
                ? resumed.get(nextResumed).position()
                : -1;
    }

    /**
     * Starts the current position. Restores {@link #reply}, {@link #total} and {@link #lastId} from the parts that an
     * earlier leader has committed there.
     */
    public @Nullable ReplyPlan beginPosition(final StreamId firstId) {
        reply = null;
        total = 0;
        lastId.set(firstId);
        for (; isResumed() && resumed.get(nextResumed).position() == position; nextResumed++) {
            final RequestPart part = resumed.get(nextResumed);
            join(part.reply());
            total = part.count();
            lastId.set(part.lastId());
        }
        return reply;
    }

    /** Records a part of the current position. Must be called after the part's change, and the ID must not change afterwards. */
    public void record(final long count, final StreamId last, final ReplyPlan part) {
        if (isSplit && canResume()) {
            recorder.record(new RequestPart(position, count, last, part));
        }
    }
}
