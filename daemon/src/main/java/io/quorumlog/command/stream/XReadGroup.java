package io.quorumlog.command.stream;

import io.quorumlog.command.stream.GroupSources.Source;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Parts;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.reply.MessageList;
import io.quorumlog.request.reply.MessageRange;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.Delivery;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XREADGROUP. It is pipelined, so an XACK before it shares its commit. A long one runs in parts. */
public final class XReadGroup extends StreamsRead {

    /** As the count of a part: it is a message's last allowed delivery. */
    private static final int LAST_DELIVERY = -1;

    /** Looking past a whole backlog would make a transaction too large, every time. The next read continues instead. */
    private static final int MAX_PASSED_IN_TRANSACTION = 512;

    private static final int ANY = -1;
    private static final int NONE = -2;

    private final Groups groups;
    private final GroupSources sources;

    /** New messages per stream: an equal share of the most that a call returns, but at least one. Under MAXCOUNT, each may take all. */
    private int share;

    /** The messages of the sources that the current pass has served. */
    private long replied;

    /** For each source, when it may have a message although it does not change. */
    private long[] nextDueMs = {};

    /** The only source that may deliver, because it has a last allowed delivery; otherwise whether ANY or NONE may have one. */
    private int alone;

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
        sources = new GroupSources(this, consumer);
    }

    @Override
    void parseSource(final UnsafeBuffer name, final ArgumentCursor id) {
        sources.parse(name, id);
    }

    @Override
    public byte[] group() {
        return ByteBuffer.allocate(1 + Long.BYTES + sources.group.capacity())
                .put((byte) (hasIsolationOption() ? 1 : 0))
                .putLong(claimMs)
                .put(sources.group.byteArray())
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
        return sources.bytes() + (served == null ? 0 : (int) sources.planBytes);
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
            final CommandError error = sources.check();
            if (error != null && !parts.isResumed()) {
                return result.error(error);
            }
            // An error must not hide what is delivered already. Under MAXCOUNT, the earlier leader has chosen by
            // priority.
            share = error != null || (hasPriorities() && parts.isResumed()) ? 0 : equalShare();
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
        if (answeredStreams == 0 && parts.wasInterrupted() && mayLookFurther() && sources.mayHaveChanged()) {
            return parts.endSlice(result.outcome(Outcome.YIELD));
        }
        if (continues && sources.mayRedeliver) {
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

    private int equalShare() {
        final int sharing = hasPriorities() ? 1 : Math.max(1, sources.answering);
        return (int) mostOfStream(Math.max(1, Lookups.MAX_MESSAGES / sharing));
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
        for (int i = 0; sources.mayRedeliver && !hasPriorities() && sources.size() > 1 && i < sources.size(); i++) {
            final int at = (start % sources.size() + i) % sources.size();
            if (sources.get(at).after() == null && sources.select(sources.get(at))) {
                final Delivery next = sources.newDelivery();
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

    private boolean mayLookFurther() {
        return parts.canResume() || passed < MAX_PASSED_IN_TRANSACTION;
    }

    private Outcome deliverNew(final Source source, final ReplyPlan planned) {
        final ReplyPlan done = parts.beginPosition(MessageRange.LOWEST);
        if (done != null) {
            addStream(source.name(), planned).addAll(done);
            replied += Math.abs(parts.total());
            return Outcome.TAKEN;
        }
        if (!sources.select(source)) {
            return Outcome.TAKEN;
        }
        // Every worker polls with ISOLATED, which must not fill the log.
        final boolean isSeenDue = consumer.selectForRead() && redelivery != DueOrder.ISOLATED;
        final Delivery delivery = sources.newDelivery();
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
        final boolean exists = sources.select(source);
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
