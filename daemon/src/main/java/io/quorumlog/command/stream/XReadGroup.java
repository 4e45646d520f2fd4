package io.quorumlog.command.stream;

import io.quorumlog.connection.CommandContext;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.RequestPart;
import io.quorumlog.request.Result;
import io.quorumlog.request.reply.MessageList;
import io.quorumlog.request.reply.MessageRange;
import io.quorumlog.stream.Redelivery;
import io.quorumlog.stream.StreamOperations;
import io.quorumlog.stream.group.ConsumerRow;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.Prefetcher;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XREADGROUP. It is pipelined, so an XACK before it shares its commit. A long one runs in parts. */
public final class XReadGroup extends StreamsRead {
    /** A consumer that gets no messages is recorded as seen only this often, so that polls do not fill the log. */
    private static final long SEEN_INTERVAL_MS = 10_000;

    private static final String MEANINGLESS_ID =
            "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read"
                    + " the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would"
                    + " just return an empty result set.";

    private static final int STEPS_PER_PART = 100;

    /** Each part may search the log for an index node. */
    private static final int PARTS_PER_SLICE = 128;

    /** As the count of a part: it is a message's last allowed delivery. */
    private static final int LAST_DELIVERY = -1;

    private static final int ANY = -1;
    private static final int NONE = -2;

    /**
     * @param after null for new messages; otherwise the consumer's pending messages after this ID are wanted
     * @param error of the ID, which Redis reports only if the group exists
     */
    private record Source(
            UnsafeBuffer name,
            @Nullable StreamId after,
            @Nullable String error) {}

    private final Groups groups;
    private final List<Source> sources = new ArrayList<>();
    private final UnsafeBuffer group = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer consumer = new UnsafeBuffer(0, 0);

    /** New messages per stream: an equal share of the most that a call returns, but at least one. */
    private int share;

    private int changes;
    private int sourceBytes;
    private long planBytes;
    private long nextDueMs;

    /** The only source that may deliver, because it has a last allowed delivery; otherwise whether ANY or NONE may have one. */
    private int alone;

    private boolean hasPolicy;

    /** The reply for the sources before {@link #position}; null between attempts. */
    private @Nullable ReplyPlan parts;

    private int position;
    // The pending messages of the source at that position, as far as they are listed.
    private @Nullable ReplyPlan history;
    private final StreamId lastListed = new StreamId();
    private final Prefetcher prefetcher = new Prefetcher();
    private int listed;
    private long wanted;
    /** Once the table was too full to count a part's deliveries, no later part is counted, so recorded parts have no gaps. */
    private boolean isUncounted;

    /** What an earlier leader has done. A part's position is that of its source. */
    private final ArrayDeque<RequestPart> resumed = new ArrayDeque<>(0);

    public XReadGroup(final CommandContext context) {
        super(context);
        groups = streams.groups();
        if (!context.request().resumed().isEmpty()) {
            context.request().resumed().stream()
                    .sorted(Comparator.comparingInt(RequestPart::position))
                    .forEach(resumed::add);
        }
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
        sources.add(new Source(name, after, error));
        sourceBytes += SOURCE_BYTES + name.capacity();
    }

    @Override
    public byte[] group() {
        return ByteBuffer.allocate(Long.BYTES + group.capacity())
                .putLong(claimMs)
                .put(group.byteArray())
                .array();
    }

    /** At most a minute, because the wall clock may jump. */
    @Override
    public long dueInMs() {
        return nextDueMs == Policy.NEVER
                ? Long.MAX_VALUE
                : Math.max(1, Math.min(60_000, Math.max(0, nextDueMs) - groups.nowMs()));
    }

    @Override
    public int bytes() {
        return group.capacity() + consumer.capacity() + sourceBytes + (parts == null ? 0 : (int) planBytes);
    }

    @Override
    public @Nullable ReplyPlan partial() {
        return parts;
    }

    /** Whatever can fail comes before the first change. */
    @Override
    public Result poll(final Result result) {
        final boolean continues = parts != null;
        if (parts == null) {
            final CommandError error = check();
            if (error != null && resumed.isEmpty()) {
                return result.error(error);
            }
            share = error == null ? share : 0; // An error must not hide what is delivered already.

            alone = chooseAlone();
            nextDueMs = Policy.NEVER;
            parts = new ReplyPlan(context);
            position = 0;
            answeredStreams = 0;
        }
        final ReplyPlan planned = parts;
        changes = 0;
        final Outcome outcome = runSlice(planned);
        if (outcome != Outcome.TAKEN) {
            // If it has nothing yet, it can start again under another leader.
            parts = outcome != Outcome.YIELD && answeredStreams == 0 && history == null ? null : planned;
            return result.outcome(outcome).changes(changes);
        }
        parts = null;
        // A message for a stream that an earlier part has passed would wake nobody again.
        if (answeredStreams == 0
                && continues
                && !streams.reader().isDryRun()
                && sources.stream().anyMatch(source -> !select(source) || hasNew())) {
            return result.outcome(Outcome.YIELD).changes(changes);
        }
        nextDueMs = continues && (claimMs != Redelivery.NO_CLAIM || hasPolicy)
                ? Math.min(nextDueMs, groups.nowMs() + 1000)
                : nextDueMs;
        return reply(planned, result).changes(changes).repeatable(hasParts());
    }

    /** The search starts at a varying source, so that neither kind of delivery starves the other. */
    private int chooseAlone() {
        if (!resumed.isEmpty()) {
            return resumed.getFirst().count() == LAST_DELIVERY
                    ? resumed.getFirst().position()
                    : NONE;
        }
        final int start = Hashing.hash(context.log().lastIndex()) >>> 1;
        for (int i = 0; hasPolicy && sources.size() > 1 && i < sources.size(); i++) {
            final int at = (start % sources.size() + i) % sources.size();
            if (sources.get(at).after() == null && select(sources.get(at))) {
                final Redelivery next = new Redelivery(streams, claimMs);
                if (!next.plan(1, true, true)) {
                    break;
                }
                if (next.size() > 0) {
                    return next.isLast ? at : NONE;
                }
            }
        }
        return ANY;
    }

    private boolean mayRedeliver() {
        return claimMs != Redelivery.NO_CLAIM || !groups.row().policy().equals(Policy.OFF);
    }

    /** May be true in vain. */
    private boolean hasDue() {
        final Redelivery next = new Redelivery(streams, claimMs);
        return !next.plan(1, false, true) || next.size() > 0 || next.onlyCleansUp();
    }

    private Outcome redeliver(final Source source, final boolean isSeenDue, final ReplyPlan planned) {
        final Redelivery delivery = new Redelivery(streams, claimMs);
        final long room = isNoAck ? share : streams.roomForPending();
        if (!delivery.plan(
                (int) (room > 0 ? Math.min(share, room) : share), room > 0, alone != NONE && answeredStreams == 0)) {
            return Outcome.YIELD;
        }
        if (delivery.size() > 0 || delivery.onlyCleansUp() || isSeenDue) {
            expectReply(source.name().capacity() + 2 * IdList.BYTES_PER_ID * delivery.size());
            if (delivery.apply(!isNoAck)) {
                changes++;
            } else if (delivery.size() > 0 || delivery.onlyCleansUp()) {
                return Outcome.AFTER_APPENDS_RESUME;
            }
            streams.work().addSteps(STEPS_PER_PART);
        }
        if (delivery.onlyCleansUp()) {
            return Outcome.YIELD;
        }
        nextDueMs = Math.min(nextDueMs, delivery.nextDueMs);
        if (delivery.size() > 0) {
            final ReplyPlan part = new ReplyPlan(context);
            part.replies.arrayHeader(delivery.ids.size());
            MessageList.addTo(
                    part,
                    streams.snapshot(),
                    delivery.ids,
                    claimMs == Redelivery.NO_CLAIM ? new IdList() : delivery.history);
            addStream(source.name(), planned).addAll(part);
            alone = delivery.isLast ? position : alone;
            if (hasParts()) {
                context.onPart(new RequestPart(
                        position, delivery.isLast ? LAST_DELIVERY : delivery.ids.size(), MessageRange.LOWEST, part));
            }
        }
        return Outcome.TAKEN;
    }

    private boolean hasParts() {
        return sources.size() > 1 || sources.get(0).after() != null;
    }

    private @Nullable RequestPart nextResumed() {
        return !resumed.isEmpty() && resumed.getFirst().position() == position ? resumed.remove() : null;
    }

    private void expectReply(final int bytes) {
        if (context.remote() != null) {
            context.expectReply(ReplyPlan.PART_BYTES + bytes + streams.tree().maxSnapshotBytes());
        }
    }

    private Outcome runSlice(final ReplyPlan planned) {
        final long end = streams.work().endOfSlice();
        for (; position < sources.size(); position++) {
            if (streams.work().steps() >= end
                    || changes >= PARTS_PER_SLICE
                    || (changes > 0 && !streams.work().mayRead())) {
                return Outcome.YIELD;
            }
            final Source source = sources.get(position);
            final StreamId after = source.after();
            if (alone >= 0 && alone != position) {
                continue;
            }
            try {
                final Outcome outcome =
                        after == null ? deliverNew(source, planned) : deliverAgain(source, after, planned);
                if (outcome != Outcome.TAKEN) {
                    return outcome;
                }
            } catch (ReadPending e) {
                if (!streams.reader().isDryRun()) {
                    return Outcome.AFTER_DISK_READ;
                }
            }
        }
        return Outcome.TAKEN;
    }

    /** Sets {@link #share} and {@link #planBytes}, or returns the error. */
    private @Nullable CommandError check() {
        int answering = 0;
        planBytes = ReplyPlan.PART_BYTES;
        for (final Source source : sources) {
            final CommandError error = check(source);
            if (error != null) {
                return error;
            }
            hasPolicy |= !groups.row().policy().equals(Policy.OFF);
            if (source.after() != null
                    || hasNew()
                    || (mayRedeliver() && groups.row().pending() > 0)) {
                final long pending = source.after() == null ? 0 : wantedHistory();
                answering++;
                planBytes += 3 * ReplyPlan.PART_BYTES
                        + source.name().capacity()
                        + pending * IdList.BYTES_PER_ID
                        + (1 + pending / Lookups.MAX_MESSAGES) * (ReplyPlan.PART_BYTES + streams.snapshot().length);
            }
        }
        share = Math.max(1, Lookups.MAX_MESSAGES / Math.max(1, answering));
        share = count > 0 ? (int) Math.min(count, share) : share;
        planBytes += hasPolicy || claimMs != Redelivery.NO_CLAIM ? 2L * IdList.BYTES_PER_ID * share * answering : 0;
        return Lookups.memoryError(planBytes, context);
    }

    private long wantedHistory() {
        final ConsumerRow row = groups.consumer();
        return row.select(consumer, 0, consumer.capacity())
                ? Math.min(row.pending(), count > 0 ? count : Long.MAX_VALUE)
                : 0;
    }

    private @Nullable CommandError check(final Source source) {
        if (!streams.select(source.name(), 0, source.name().capacity()) || !groups.select(group, 0, group.capacity())) {
            return CommandError.of(Lookups.noStreamOrGroup(source.name().byteArray(), group.byteArray())
                    + " in XREADGROUP with GROUP option");
        }
        CommandError error = source.error() == null ? null : CommandError.of(source.error());
        if (error == null && !streams.hasRoom(true) && !groups.consumer().select(consumer, 0, consumer.capacity())) {
            error = Lookups.tableError(streams, true);
        }
        if (error == null && source.after() == null && !isNoAck && hasNew()) {
            error = Lookups.pendingError(streams, 1);
            error = error != null && mayRedeliver() && hasDue() ? null : error;
        }
        return error;
    }

    private void loadNew(final long most) {
        if (most > 0 && hasNew()) {
            final StreamTree tree = streams.tree();
            final long first = tree.rankAfter(groups.row().lastId());
            tree.loadNodes(first, Math.min(most, tree.end() - first));
        }
    }

    private boolean hasNew() {
        return streams.tree().hasAfter(groups.row().lastId());
    }

    /** Returns false if the stream or the group was deleted after an earlier part. */
    private boolean select(final Source source) {
        return streams.find(source.name(), 0, source.name().capacity()) && groups.select(group, 0, group.capacity());
    }

    /** Selects the consumer, and returns whether it is due to be recorded as seen. */
    private boolean selectConsumer() {
        final ConsumerRow row = groups.consumer();
        return !row.select(consumer, 0, consumer.capacity()) || groups.idleMs(row.seenMs()) >= SEEN_INTERVAL_MS;
    }

    private Outcome deliverNew(final Source source, final ReplyPlan planned) {
        final RequestPart done = nextResumed();
        if (done != null) {
            addStream(source.name(), planned).addAll(done.reply());
            return Outcome.TAKEN;
        }
        if (!select(source)) {
            return Outcome.TAKEN;
        }
        final boolean isSeenDue = selectConsumer();
        if (share > 0 && mayRedeliver()) {
            return redeliver(source, isSeenDue, planned);
        }
        final long room = isNoAck || streams.allowsLargeGroups() ? share : Math.min(share, streams.roomForPending());
        final int most = (int) Math.min(room, groups.row().lag(streams.tree()));
        if (most == 0 && !isSeenDue) {
            return Outcome.TAKEN;
        }
        loadNew(most);

        final StreamId from = groups.row().lastId().copy();
        expectReply(source.name().capacity());
        final int delivered = streams.operations().deliver(most, !isNoAck);
        if (delivered == StreamOperations.NOT_ACCEPTED) {
            return most == 0 ? Outcome.TAKEN : Outcome.AFTER_APPENDS_RESUME;
        }
        changes++;
        streams.work().addSteps(STEPS_PER_PART);
        if (most > 0) {
            from.increment();
            final MessageRange range =
                    new MessageRange(streams.snapshot(), from, MessageRange.HIGHEST, delivered, false);
            range.addTo(addStream(source.name(), planned));
            if (hasParts()) {
                context.onPart(new RequestPart(position, delivered, from, range.addTo(new ReplyPlan(context))));
            }
        }
        return Outcome.TAKEN;
    }

    private Outcome deliverAgain(final Source source, final StreamId after, final ReplyPlan planned) {
        final boolean exists = select(source);
        if (history == null) {
            history = new ReplyPlan(context);
            lastListed.set(after);
            listed = 0;
            isUncounted = false;
            for (RequestPart done = nextResumed(); done != null; done = nextResumed()) {
                history.addAll(done.reply());
                lastListed.set(done.lastId());
                listed = (int) done.count();
            }
            // Messages that are listed already may have been acknowledged since.
            wanted = Math.min(count > 0 ? count : Long.MAX_VALUE, listed + (exists ? wantedHistory() : 0));
        }
        final ReplyPlan messages = history;
        final Outcome outcome = exists ? listPart(messages) : Outcome.TAKEN;
        if (outcome == Outcome.TAKEN) {
            addStream(source.name(), planned).replies.arrayHeader(listed);
            planned.addAll(messages);
            history = null;
        }
        return outcome;
    }

    /** If the table is full, the messages are listed without counting the delivery, so that they can be acknowledged. */
    private Outcome listPart(final ReplyPlan messages) {
        // The consumer gets null for a trimmed message, and will acknowledge it.
        if (streams.hasRoom(false) && streams.trimmedPending().count()) {
            changes++;
            return Outcome.YIELD;
        }
        final boolean isSeenDue = selectConsumer();
        isUncounted |= !streams.hasRoom(false);
        final IdList exhausted = new IdList();
        final IdList ids = nextPending(exhausted);
        if (exhausted.size() > 0) {
            if (!streams.operations().releaseExhausted(exhausted)) {
                return Outcome.AFTER_APPENDS_RESUME;
            }
            changes++;
            return Outcome.YIELD;
        }
        if (!prefetcher.load(ids, ids.size(), streams.tree(), streams.work())) {
            return Outcome.YIELD;
        }
        if (ids.size() > 0) {
            streams.tree().contains(ids.get(0)); // So that the part is not empty.
        }

        final int counted = isUncounted ? 0 : ids.size();
        expectReply(counted * IdList.BYTES_PER_ID);
        streams.reader().beginChange();
        final int done =
                counted > 0 || isSeenDue ? streams.operations().redeliver(ids, counted) : StreamOperations.NOT_ACCEPTED;
        if (done == StreamOperations.NOT_ACCEPTED && counted > 0) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        changes += done == StreamOperations.NOT_ACCEPTED ? 0 : 1;
        prefetcher.reset();
        final boolean hasMore = ids.size() == Lookups.MAX_MESSAGES || Math.max(0, done) < counted;
        ids.truncate(counted > 0 ? done : ids.size());
        listed += ids.size();
        lastListed.set(ids.size() > 0 ? ids.get(ids.size() - 1) : lastListed);
        streams.work().addSteps(STEPS_PER_PART + (long) ids.size());
        final ReplyPlan part = MessageList.addTo(new ReplyPlan(context), streams.snapshot(), ids);
        messages.addAll(part);
        if (counted > 0) {
            context.onPart(new RequestPart(position, listed, lastListed.copy(), part));
        }
        return hasMore && listed < wanted ? Outcome.YIELD : Outcome.TAKEN;
    }

    /** @param exhausted gets those that have had their last delivery, unless a timeout will end that */
    private IdList nextPending(final IdList exhausted) {
        final IdList ids = new IdList();
        final StreamId from = lastListed.copy();
        final long number = groups.consumer().number();
        final long most = Math.min(Lookups.MAX_MESSAGES, wanted - listed);
        final PendingCursor pending = groups.pending();
        boolean has = number != 0 && most > 0 && from.increment() && pending.seek(from, number, PendingCursor.ANY_TIME);
        while (has) {
            if (!isUncounted && groups.row().policy().reserves(pending.deliveries())) {
                has = pending.nextRun();
            } else if (!isUncounted && groups.row().policy().isExhausted(pending.deliveries())) {
                exhausted.add(pending.id());
                has = exhausted.size() < Lookups.MAX_MESSAGES && pending.next();
            } else {
                ids.add(pending.id());
                has = ids.size() < most && pending.next();
            }
        }
        return ids;
    }
}
