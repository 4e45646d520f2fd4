package io.quorumlog.command.stream;

import io.quorumlog.command.ArgumentCursor;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.CommandError;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.ReplyPlan;
import io.quorumlog.command.Result;
import io.quorumlog.command.reply.BlockingRead;
import io.quorumlog.command.reply.MessageList;
import io.quorumlog.command.reply.MessageRange;
import io.quorumlog.stream.StreamOperations;
import io.quorumlog.stream.group.ConsumerRow;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.Prefetcher;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.WorkBudget;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XREADGROUP. It is pipelined, so an XACK before it shares its commit. */
public final class XReadGroup extends StreamsRead {
    /** A consumer that gets no messages is recorded as seen only this often, so that polls do not fill the log. */
    private static final long SEEN_INTERVAL_MS = 10_000;

    private static final String MEANINGLESS_ID =
            "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read"
                    + " the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would"
                    + " just return an empty result set.";

    private static final String TOO_SLOW = "ERR the request would search too many pending messages; name fewer streams";

    /**
     * @param after null for new messages; otherwise the consumer's pending messages after this ID are wanted
     * @param error of the ID, which Redis reports only if the group exists
     */
    private record Source(
            UnsafeBuffer name,
            @Nullable StreamId after,
            @Nullable String error,
            Prefetcher prefetcher) {}

    private final Groups groups;
    private final List<Source> sources = new ArrayList<>();
    private final UnsafeBuffer group = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer consumer = new UnsafeBuffer(0, 0);

    /** Messages per stream: an equal share of the most that a call returns, but at least one. */
    private int share;

    private int changes;
    private boolean hasDelivered;

    public XReadGroup(final CommandContext context) {
        super(context);
        groups = streams.groups();
    }

    @Override
    void parseSource(final UnsafeBuffer name, final ArgumentCursor id) {
        if (sources.isEmpty()) {
            group.wrap(id.request().argumentBytes(groupAt));
            consumer.wrap(id.request().argumentBytes(groupAt + 1));
        }
        final StreamId after = id.accept('>') ? null : new StreamId();
        final String error =
                after == null || id.acceptId(after) ? null : id.accept('$') ? MEANINGLESS_ID : Errors.INVALID_ID;
        sources.add(new Source(name, after, error, new Prefetcher()));
    }

    @Override
    public byte[] group() {
        return group.byteArray();
    }

    @Override
    public int bytes() {
        int bytes = consumer.capacity();
        for (final Source source : sources) {
            bytes += 4 * ReplyPlan.PART_BYTES + 2 * source.name().capacity() + group.capacity();
        }
        return bytes;
    }

    /** Whatever can fail or must wait comes before the first change. */
    @Override
    public Result poll(final Result result) {
        final CommandError error = check();
        if (error != null) {
            return result.error(error);
        }
        // The delivery repeats these searches, so they get only half of the steps.

        final long lastStep = streams.work().steps() + WorkBudget.MAX_STEPS / 2;
        for (final Source source : sources) {
            final StreamId after = source.after();
            if (after == null) {
                continue;
            }
            if (streams.work().steps() > lastStep) {
                return result.error(TOO_SLOW);
            }
            select(source);
            if (!source.prefetcher().load(history(after), false, streams.tree(), streams.work())) {
                return result.outcome(Outcome.YIELD);
            }
        }
        return deliver(result).changes(changes);
    }

    private Result deliver(final Result result) {
        changes = 0;
        final long lastStep = streams.work().steps() + WorkBudget.MAX_STEPS;
        streams.reader().beginChange();
        answeredStreams = 0;
        hasDelivered = false;
        final ReplyPlan parts = new ReplyPlan(context);
        for (final Source source : sources) {
            final StreamId after = source.after();
            if (!(after == null ? deliverNew(source, parts) : deliverAgain(source, after, parts)) && !hasDelivered) {
                return result.changed(false);
            }
            if (hasDelivered && streams.work().steps() > lastStep) {
                break; // It names a stream many times, whose history it has just extended.
            }
        }
        return reply(parts, result);
    }

    /** Sets {@link #share}, or returns the error. */
    private @Nullable CommandError check() {
        int answering = 0;
        int histories = 0;
        int planBytes = ReplyPlan.PART_BYTES;
        for (final Source source : sources) {
            final CommandError error = check(source);
            if (error != null) {
                return error;
            }
            if (source.after() != null || hasNew()) {
                answering++;
                histories += source.after() == null ? 0 : 1;
                planBytes += 4 * ReplyPlan.PART_BYTES
                        + source.name().capacity()
                        + streams.tree().snapshot().length;
            }
        }
        share = Math.max(1, Lookups.MAX_MESSAGES / Math.max(1, answering));
        share = count > 0 ? (int) Math.min(count, share) : share;
        return context.node().readMemory().fits(planBytes + histories * share * IdList.BYTES_PER_ID)
                ? null
                : BlockingRead.NO_MEMORY_FOR_DELIVERY;
    }

    private @Nullable CommandError check(final Source source) {
        if (!streams.select(source.name(), 0, source.name().capacity()) || !groups.select(group, 0, group.capacity())) {
            return CommandError.of(
                    Lookups.noStreamOrGroup(source.name().byteArray(), group()) + " in XREADGROUP with GROUP option");
        }
        CommandError error = source.error() == null ? null : CommandError.of(source.error());
        if (error == null && !streams.hasRoom(true) && !groups.consumer().select(consumer, 0, consumer.capacity())) {
            error = Lookups.tableError(streams, true);
        }
        if (error == null && source.after() == null && !isNoAck && hasNew()) {
            error = Lookups.pendingError(streams, 1);
        }
        return error;
    }

    private boolean hasNew() {
        return streams.tree().hasAfter(groups.row().lastId());
    }

    /** Selects the stream and the group, which exist, and the consumer. Returns whether that is due to be recorded as seen. */
    private boolean select(final Source source) {
        streams.find(source.name(), 0, source.name().capacity());
        groups.select(group, 0, group.capacity());
        final ConsumerRow row = groups.consumer();
        return !row.select(consumer, 0, consumer.capacity()) || groups.idleMs(row.seenMs()) >= SEEN_INTERVAL_MS;
    }

    private IdList history(final StreamId after) {
        final IdList ids = new IdList();
        final StreamId from = after.copy();
        final ConsumerRow row = groups.consumer();
        final PendingCursor pending = groups.pending();
        boolean has = row.number() != 0
                && row.pending() > 0
                && from.increment()
                && pending.seek(from, row.number(), PendingCursor.ANY_TIME);
        while (has) {
            ids.add(pending.id());
            has = ids.size() < Math.min(share, row.pending()) && pending.next();
        }
        return ids;
    }

    /** Returns false if there are messages, but Raft accepts nothing now. */
    private boolean deliverNew(final Source source, final ReplyPlan parts) {
        if (answeredStreams > 0 && !streams.reader().mayExtendChange()) {
            return true; // Its messages are left for the next call.
        }
        final boolean isSeenDue = select(source);
        final StreamTree tree = streams.tree();
        final long room = isNoAck ? share : Groups.MAX_PENDING - groups.row().pending();
        final int most = (int) Math.min(Math.min(share, room), groups.row().lag(tree));
        if (most == 0 && !isSeenDue) {
            return true;
        }
        final StreamId from = groups.row().lastId().copy();
        final int delivered = streams.operations().deliver(most, !isNoAck);
        if (delivered == StreamOperations.NOT_ACCEPTED) {
            return most == 0;
        }
        changes++;
        if (most > 0) {
            from.increment();
            new MessageRange(tree.snapshot(), from, MessageRange.HIGHEST, delivered, false)
                    .addTo(addStream(source.name(), parts));
            hasDelivered = true;
        }
        return true;
    }

    /**
     * Returns false if Raft accepts nothing now. The messages are then in the reply without being counted again, as they are
     * if the table is full or too many nodes were read. An empty list would tell the consumer that none are pending.
     */
    private boolean deliverAgain(final Source source, final StreamId after, final ReplyPlan parts) {
        final boolean isSeenDue = select(source);
        final IdList ids = history(after);
        final int counted = streams.hasRoom(false) && streams.reader().mayExtendChange() ? ids.size() : 0;
        final int done =
                counted > 0 || isSeenDue ? streams.operations().redeliver(ids, counted) : StreamOperations.NOT_ACCEPTED;
        final boolean isChange = done != StreamOperations.NOT_ACCEPTED;
        changes += isChange ? 1 : 0;
        hasDelivered |= done > 0;
        ids.truncate(done > 0 ? done : ids.size());
        MessageList.addTo(addStream(source.name(), parts), streams.tree().snapshot(), ids);
        return isChange || counted == 0;
    }
}
