package io.quorumlog.command.stream;

import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Parts;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.reply.MessageList;
import io.quorumlog.request.reply.MessageRange;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.Delivery;
import io.quorumlog.stream.queue.DeliveryGate;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XREADGROUP. It is pipelined, so an XACK before it shares its commit. A long one runs in parts. */
public final class XReadGroup extends StreamsRead {

    private static final String MEANINGLESS_ID =
            "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read"
                    + " the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would"
                    + " just return an empty result set.";

    /** As the count of a part: it is a message's last allowed delivery. */
    private static final int LAST_DELIVERY = -1;

    /** Looking past a whole backlog would make a transaction too large, every time. The next read continues instead. */
    private static final int MAX_PASSED_IN_TRANSACTION = 512;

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

    /** New messages per stream: an equal share of the most that a call returns, but at least one. Under MAXCOUNT, each may take all. */
    private int share;

    /** The messages of the sources that the current pass has served. */
    private long replied;

    private int sourceBytes;
    private long planBytes;

    /** For each source, when it may have a message although it does not change. */
    private long[] nextDueMs = {};

    /** The only source that may deliver, because it has a last allowed delivery; otherwise whether ANY or NONE may have one. */
    private int alone;

    private boolean mayRedeliver;
    /** The messages that its deliveries have changed or looked past. */
    private long passed;

    private final Parts parts;
    private final GroupConsumer consumer;

    /** The reply for the sources that the current pass has served; null between passes. */
    private @Nullable ReplyPlan served;

    /** Null unless it is listing the pending messages of a source. */
    private @Nullable PendingHistory history;

    public XReadGroup(final Call call) {
        super(call);
        groups = streams.groups();
        parts = call.parts().perPosition();
        consumer = new GroupConsumer(groups);
    }

    @Override
    void parseSource(final UnsafeBuffer name, final ArgumentCursor id) {
        if (sources.isEmpty()) {
            group.wrap(id.request().argumentBytes(groupAt));
            consumer.name.wrap(id.request().argumentBytes(groupAt + 1));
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
    public long dueInMs(final int stream) {
        final long dueMs = nextDueMs[stream];
        return dueMs == Policy.NEVER
                ? Long.MAX_VALUE
                : Math.max(1, Math.min(60_000, Math.max(0, dueMs) - groups.nowMs()));
    }

    @Override
    public int bytes() {
        return group.capacity() + consumer.name.capacity() + sourceBytes + (served == null ? 0 : (int) planBytes);
    }

    @Override
    public @Nullable ReplyPlan partial() {
        return served;
    }

    /** Whatever can fail comes before the first change. */
    @Override
    public Result poll(final Result result) {
        final boolean continues = served != null;
        if (served == null) {
            final CommandError error = check();
            if (error != null && !parts.isResumed()) {
                return result.error(error);
            }
            // An error must not hide what is delivered already. Under MAXCOUNT, the earlier leader has chosen by
            // priority.
            share = error != null || (hasPriorities() && parts.isResumed()) ? 0 : share;
            replied = 0;
            if (hasBlockOption() || parts.isResumed()) {
                consumer.makeCreationOptional();
            }
            alone = chooseAlone();
            nextDueMs = new long[sources.size()];
            Arrays.fill(nextDueMs, Policy.NEVER);
            served = call.newPlan();
            parts.beginPass(sources.size() > 1 || sources.get(0).after() != null);
            answeredStreams = 0;
        }
        final ReplyPlan planned = served;
        final Outcome outcome = parts.runSlice(sources.size(), position -> serve(position, planned));
        if (outcome != Outcome.TAKEN) {
            // If it has nothing yet, it can start again under another leader.
            served = outcome != Outcome.YIELD && answeredStreams == 0 && history == null ? null : planned;
            return parts.endSlice(result.outcome(outcome));
        }
        served = null;
        // A message for a stream that an earlier part has passed would wake nobody again.
        if (answeredStreams == 0
                && parts.wasInterrupted()
                && mayLookFurther()
                && sources.stream()
                        .anyMatch(source ->
                                !select(source) || (hasNew() && newDelivery().hasWork()))) {
            return parts.endSlice(result.outcome(Outcome.YIELD));
        }
        if (continues && mayRedeliver) {
            Arrays.setAll(nextDueMs, i -> Math.min(nextDueMs[i], groups.nowMs() + 1000));
        }
        return parts.endSlice(reply(planned, result));
    }

    private Outcome serve(final int position, final ReplyPlan planned) {
        if ((alone >= 0 && alone != position) || room() <= 0) {
            return Outcome.TAKEN;
        }
        final Source source = sources.get(position);
        final StreamId after = source.after();
        return after == null ? deliverNew(source, planned) : deliverAgain(source, after, planned);
    }

    private boolean hasPriorities() {
        return maxCount != NO_LIMIT;
    }

    /** What MAXCOUNT leaves for the current source. */
    private long room() {
        return hasPriorities() ? maxCount - replied - parts.resumedAfterPosition() : NO_LIMIT;
    }

    /** The search starts at a varying source, so that neither kind of delivery starves the other. */
    private int chooseAlone() {
        if (parts.isResumed()) {
            final int position = parts.resumedPositionWith(LAST_DELIVERY);
            return position < 0 ? NONE : position;
        }
        final int start = Hashing.hash(call.lastIndex()) >>> 1;
        for (int i = 0; mayRedeliver && !hasPriorities() && sources.size() > 1 && i < sources.size(); i++) {
            final int at = (start % sources.size() + i) % sources.size();
            if (sources.get(at).after() == null && select(sources.get(at))) {
                final Delivery next = newDelivery();
                if (!next.plan(1, true)) {
                    break;
                }
                if (next.size() > 0) {
                    return next.isLast ? at : NONE;
                }
            }
        }
        return ANY;
    }

    private Delivery newDelivery() {
        return new Delivery(streams, claimMs, !isNoAck);
    }

    private boolean mayLookFurther() {
        return parts.canResume() || passed < MAX_PASSED_IN_TRANSACTION;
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
            final boolean redelivers = Delivery.mayRedeliver(groups, claimMs);
            mayRedeliver |= redelivers;
            if (source.after() != null
                    || hasNew()
                    || (redelivers && groups.row().pending() > 0)) {
                final long pending = source.after() == null ? 0 : consumer.pending(mostOfStream(maxCount));
                answering++;
                planBytes += 3 * ReplyPlan.PART_BYTES
                        + source.name().capacity()
                        + pending * IdList.BYTES_PER_ID
                        + (1 + pending / Lookups.MAX_MESSAGES) * (ReplyPlan.PART_BYTES + streams.snapshot().length);
            }
        }
        share = (int) mostOfStream(
                hasPriorities()
                        ? Math.min(maxCount, Lookups.MAX_MESSAGES)
                        : Math.max(1, Lookups.MAX_MESSAGES / Math.max(1, answering)));
        planBytes += mayRedeliver
                ? 2L * IdList.BYTES_PER_ID * Math.min(share * answering, Lookups.MAX_MESSAGES + answering)
                : 0;
        return call.memoryError(planBytes);
    }

    private @Nullable CommandError check(final Source source) {
        if (!streams.select(source.name(), 0, source.name().capacity()) || !groups.select(group, 0, group.capacity())) {
            return CommandError.of(Lookups.noStreamOrGroup(source.name().byteArray(), group.byteArray())
                    + " in XREADGROUP with GROUP option");
        }
        if (source.error() != null) {
            return CommandError.of(source.error());
        }
        if (isNoAck && source.after() == null && !Delivery.allowsNoAck(groups)) {
            return CommandError.of(
                    "ERR NOACK can't be used with ORDERBY, because only XACK frees a key for its next message");
        }
        if (!streams.room().has(TableRoom.Use.CONSUMER) && !consumer.select()) {
            return Lookups.tableError(streams, TableRoom.Use.CONSUMER);
        }
        final boolean isRefused = source.after() == null && !isNoAck && new DeliveryGate(streams).refusesNew();
        return isRefused && hasNew() && !newDelivery().hasWork() ? Lookups.pendingError(streams, 1) : null;
    }

    private boolean hasNew() {
        return streams.tree().hasAfter(groups.row().lastId());
    }

    /** Returns false if the stream or the group was deleted after an earlier part. */
    private boolean select(final Source source) {
        return streams.find(source.name(), 0, source.name().capacity()) && groups.select(group, 0, group.capacity());
    }

    private Outcome deliverNew(final Source source, final ReplyPlan planned) {
        final ReplyPlan done = parts.beginPosition(MessageRange.LOWEST);
        if (done != null) {
            addStream(source.name(), planned).addAll(done);
            replied += Math.abs(parts.total());
            return Outcome.TAKEN;
        }
        if (!select(source)) {
            return Outcome.TAKEN;
        }
        final boolean isSeenDue = consumer.selectForRead();
        final Delivery delivery = newDelivery();
        final int wanted = hasPriorities()
                ? (int) Math.max(0, Math.min(share, Math.min(maxCount, Lookups.MAX_MESSAGES) - replied))
                : share;
        if (!delivery.plan(wanted, alone != NONE && (hasPriorities() ? replied : answeredStreams) == 0)) {
            return Outcome.YIELD;
        }
        final StreamId before = groups.row().lastId().copy();
        if (delivery.changes() > 0 || isSeenDue) {
            parts.reserveWithMessages(
                    source.name().capacity() + (delivery.isRange() ? 0 : 2 * IdList.BYTES_PER_ID * delivery.size()));
            if (delivery.apply()) {
                parts.onChange();
            } else if (delivery.changes() > 0 || consumer.awaitsCreation()) {
                return Outcome.AFTER_APPENDS_RESUME;
            }
            streams.work().addSteps(Lookups.STEPS_PER_DELIVERY);
        }
        passed += delivery.isRange() ? 0 : delivery.changes();
        if (delivery.onlyCleansUp() && mayLookFurther()) {
            return Outcome.YIELD;
        }
        nextDueMs[parts.position()] = delivery.nextDueMs();
        replied += delivery.delivered();
        if (hasPriorities() && delivery.delivered() < wanted && delivery.holdsBack()) {
            share = 0; // No later stream may overtake it.
        }
        if (delivery.size() > 0) {
            consumer.makeCreationOptional();
            final ReplyPlan part = messages(delivery, before);
            addStream(source.name(), planned).addAll(part);
            alone = delivery.isLast ? parts.position() : alone;
            parts.record(delivery.isLast ? LAST_DELIVERY : delivery.delivered(), MessageRange.LOWEST, part);
        }
        return Outcome.TAKEN;
    }

    private ReplyPlan messages(final Delivery delivery, final StreamId before) {
        final ReplyPlan part = call.newPlan();
        if (delivery.isRange()) {
            before.increment();
            return new MessageRange(streams.snapshot(), before, MessageRange.HIGHEST, delivery.delivered(), false)
                    .addTo(part);
        }
        part.replies.arrayHeader(delivery.delivered());
        return MessageList.addTo(
                part, streams.snapshot(), delivery.ids, claimMs == Delivery.NO_CLAIM ? new IdList() : delivery.history);
    }

    private Outcome deliverAgain(final Source source, final StreamId after, final ReplyPlan planned) {
        final boolean exists = select(source);
        final PendingHistory listing = history == null
                ? new PendingHistory(call, parts, consumer, after, mostOfStream(room()), exists)
                : history;
        history = listing;
        final Outcome outcome = exists ? listing.listPart() : Outcome.TAKEN;
        if (outcome == Outcome.TAKEN) {
            listing.addTo(addStream(source.name(), planned));
            replied += listing.listed();
            history = null;
        }
        return outcome;
    }
}
