package io.quorumlog.command.stream;

import io.quorumlog.request.Call;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Parts;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.reply.MessageList;
import io.quorumlog.stream.StreamOperations;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.DeliveryGate;

/** Lists a consumer's pending messages of one stream for XREADGROUP, and counts that as their delivery. */
final class PendingHistory {
    private final Call call;
    private final Streams streams;
    private final Groups groups;
    private final Parts parts;
    private final GroupConsumer consumer;
    private final ReplyPlan messages;
    private final StreamId lastListed;
    private final long wanted;
    private int listed;

    /** Once the table was too full to count a part's deliveries, no later part is counted, so recorded parts have no gaps. */
    private boolean isUncounted;

    /**
     * @param limit not positive if there is none
     * @param exists whether the stream and the group are selected
     */
    PendingHistory(
            final Call call,
            final Parts parts,
            final GroupConsumer consumer,
            final StreamId after,
            final long limit,
            final boolean exists) {
        this.call = call;
        this.parts = parts;
        this.consumer = consumer;
        streams = call.streams();
        groups = streams.groups();
        final ReplyPlan earlier = parts.beginPosition(after);
        messages = earlier == null ? call.newPlan() : earlier;
        lastListed = parts.lastId().copy();
        listed = (int) parts.total();
        // Messages that are listed already may have been acknowledged since.
        wanted = Math.min(limit > 0 ? limit : Long.MAX_VALUE, listed + (exists ? consumer.pending(limit) : 0));
    }

    int listed() {
        return listed;
    }

    /** Adds the array of the listed messages to a reply. */
    void addTo(final ReplyPlan reply) {
        reply.replies.arrayHeader(listed);
        reply.addAll(messages);
    }

    /**
     * Returns {@link Outcome#TAKEN} after the last part. If the table is full, the messages are listed without counting the delivery, so
     * that they can be acknowledged.
     */
    Outcome listPart() {
        // The consumer gets null for a trimmed message, and will acknowledge it.
        if (!streams.room().isFull() && streams.trimmedPending().count()) {
            parts.onChange();
            return Outcome.YIELD;
        }
        final boolean isSeenDue = consumer.selectForRead();
        isUncounted |= !new DeliveryGate(streams).countsHistory();
        final IdList exhausted = new IdList();
        final IdList ids = nextPending(exhausted);
        if (exhausted.size() > 0) {
            if (!streams.operations().releaseExhausted(exhausted)) {
                return Outcome.AFTER_APPENDS_RESUME;
            }
            parts.onChange();
            return Outcome.YIELD;
        }
        if (!parts.prefetcher().load(ids, ids.size(), streams.tree(), streams.work())) {
            return Outcome.YIELD;
        }
        if (ids.size() > 0) {
            streams.tree().contains(ids.get(0)); // So that the part is not empty.
        }
        return deliver(ids, isSeenDue);
    }

    private Outcome deliver(final IdList ids, final boolean isSeenDue) {
        final int counted = isUncounted ? 0 : ids.size();
        parts.reserveWithMessages(counted * IdList.BYTES_PER_ID);
        streams.reader().beginChange();
        final int done =
                counted > 0 || isSeenDue ? streams.operations().redeliver(ids, counted) : StreamOperations.NOT_ACCEPTED;
        if (done != StreamOperations.NOT_ACCEPTED) {
            parts.onChange();
        } else if (counted > 0 || consumer.awaitsCreation()) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        parts.prefetcher().reset();
        final boolean hasMore = ids.size() == Lookups.MAX_MESSAGES || Math.max(0, done) < counted;
        ids.truncate(counted > 0 ? done : ids.size());
        listed += ids.size();
        lastListed.set(ids.size() > 0 ? ids.get(ids.size() - 1) : lastListed);
        streams.work().addSteps(Lookups.STEPS_PER_DELIVERY + (long) ids.size());
        final ReplyPlan part = MessageList.addTo(call.newPlan(), streams.snapshot(), ids);
        messages.addAll(part);
        if (listed > 0) {
            consumer.makeCreationOptional();
        }
        if (counted > 0) {
            parts.record(listed, lastListed.copy(), part);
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
            final boolean isSuperseded = groups.superseded().contains(pending.id());
            if (!isUncounted && groups.row().policy().reserves(pending.deliveries())) {
                has = pending.nextRun();
            } else if (isSuperseded && (isUncounted || groups.row().policy().redeliverMs() > 0)) {
                has = pending.next();
            } else if (isSuperseded || (!isUncounted && groups.row().policy().isExhausted(pending.deliveries()))) {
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
