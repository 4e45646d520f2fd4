package io.quorumlog.command.stream;

import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.reply.ConsumerRows;
import io.quorumlog.request.reply.GroupLag;
import io.quorumlog.request.reply.MessageRange;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.ConsumerList;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.group.Policy;
import io.quorumlog.stream.index.StreamId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What XINFO says about the selected stream's groups. */
final class GroupInfo {

    private static final int CONSUMERS_PER_PART = 256;

    private record Delivery(StreamId id, long timeMs, long count) {}

    private final Streams streams;
    private final Groups groups;

    private final ReplyPlan out;
    private final Replies replies;

    private final Map<Long, Long> backlogLags;
    private byte @Nullable [] snapshot;

    /** @param backlogLags the result of {@link #backlogLags}, if the reply has lags */
    GroupInfo(final Streams streams, final ReplyPlan out, final Map<Long, Long> backlogLags) {
        this.backlogLags = backlogLags;
        this.streams = streams;
        groups = streams.groups();

        this.out = out;
        replies = out.replies;
    }

    /** By their numbers, the lags of the groups that hold back pending messages. It may wait for the disk. */
    static Map<Long, Long> backlogLags(final Streams streams) {
        final Groups groups = streams.groups();
        final Map<Long, Long> lags = new HashMap<>();
        for (boolean has = groups.first(); has; has = groups.next()) {
            final long undelivered = groups.row().undeliveredBeforeLag();
            if (undelivered > 0) {
                lags.put(groups.row().number, undelivered + groups.row().lag(streams.tree()));
            }
        }
        return lags;
    }

    ReplyPlan groups() {
        replies.arrayHeader(groups.count());
        for (boolean has = groups.first(); has && out.mayContinue(); has = groups.next()) {
            begin(6, groups.row().name(), replies);
            replies.field("consumers", groups.row().consumers());
            replies.field("pending", groups.row().pending());
            position();
        }
        return out;
    }

    /** Of the selected group. */
    ReplyPlan consumers() {
        if (!out.expect(groups.row().consumers())) {
            return out;
        }
        replies.arrayHeader((int) groups.row().consumers());
        final ConsumerList list = groups.consumers(0);
        final ByteBuffer scratch = ByteBuffer.allocate(
                Math.min(list.size(), CONSUMERS_PER_PART) * (Groups.MAX_NAME_LENGTH + 3 * Long.BYTES));
        for (int left = list.size(); left > 0 && !out.isOverfull(); left -= CONSUMERS_PER_PART) {
            addConsumers(list, Math.min(left, CONSUMERS_PER_PART), scratch);
        }
        return out;
    }

    /** Only copies them now, which takes a fraction of the time and memory that their text does. */
    private void addConsumers(final ConsumerList list, final int count, final ByteBuffer scratch) {
        scratch.clear();
        for (int i = 0; i < count && list.next(); i++) {
            final byte[] name = list.name();
            scratch.putShort((short) name.length)
                    .put(name)
                    .putLong(list.pending())
                    .putLong(groups.idleMs(list.seenMs()));
        }
        new ConsumerRows(Arrays.copyOfRange(
                        scratch.array(), scratch.arrayOffset(), scratch.arrayOffset() + scratch.position()))
                .addTo(out);
    }

    /** The selected group's pending messages from an ID on, with their state. An empty set means all states. */
    ReplyPlan states(
            final StreamId from,
            final long most,
            final Set<PendingState> wanted,
            final @Nullable JobDetails details,
            final ReplyPlan list) {
        groups.updateOutages();
        final PendingCursor pending = groups.pending();
        final ConsumerNames names = new ConsumerNames(groups);
        int listed = 0;
        boolean has = pending.seek(from, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        while (has && listed < most) {
            final PendingState state = groups.stateOf(pending);
            if (!wanted.isEmpty() && !wanted.contains(state)) {
                has = pending.nextRun();
                continue;
            }
            PendingCommand.writeMessage(details != null ? 2 + JobDetails.VALUES : 2, names, groups, list.replies);
            list.replies.bulk(state.text());
            final long nextMs = DueOrder.REDELIVERY.timeMs(groups, pending.deliveredMs(), pending.deliveries());
            if (nextMs == Policy.NEVER) {
                list.replies.nullBulk();
            } else {
                list.replies.integer(Math.max(nextMs, groups.nowMs()));
            }
            if (details != null) {
                details.write(state, streams, list.replies);
            }
            listed++;
            has = list.mayContinue() && pending.next();
        }
        replies.arrayHeader(listed);
        return out.addAll(list);
    }

    /** @param most pending messages per group and per consumer */
    ReplyPlan full(final long most) {
        replies.arrayHeader(groups.count());
        for (boolean has = groups.first(); has && out.mayContinue(); has = groups.next()) {
            begin(7, groups.row().name(), replies);
            position();
            pendingOfGroup(most);
            fullConsumers(most);
        }
        return out;
    }

    private static void begin(final int fields, final byte[] name, final Replies replies) {
        replies.mapHeader(fields);
        replies.bulk("name");
        replies.bulk(name);
    }

    private void position() {
        replies.bulk("last-delivered-id");
        replies.id(groups.row().lastId());
        replies.bulk("entries-read");
        if (groups.row().entriesRead() == GroupRow.UNKNOWN_ENTRIES_READ) {
            replies.nullBulk();
        } else {
            replies.integer(groups.row().entriesRead());
        }
        replies.bulk("lag");
        final Long known = backlogLags.get(groups.row().number);
        if (known != null) {
            replies.integer(known);
        } else if (streams.tree().hasAfter(groups.row().lastId())) {
            final boolean isFirst = snapshot == null;
            snapshot = snapshot == null ? streams.snapshot() : snapshot;
            new GroupLag(
                            snapshot,
                            isFirst,
                            groups.row().lastId().ms(),
                            groups.row().lastId().sequence())
                    .addTo(out);
        } else {
            replies.integer(0);
        }
    }

    private int beginPending(final long count, final long most) {
        final int listed = (int) Math.min(count, most);
        replies.field("pel-count", count);
        replies.bulk("pending");
        replies.arrayHeader(listed);
        return listed;
    }

    private void pendingOfGroup(final long most) {
        final PendingCursor pending = groups.pending();
        final ConsumerNames names = new ConsumerNames(groups);
        pending.seek(MessageRange.LOWEST, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        for (int left = beginPending(groups.row().pending(), most);
                left > 0 && out.mayContinue();
                left--, pending.next()) {
            replies.arrayHeader(4);
            replies.id(pending.id());
            names.write(pending.consumer(), replies);
            replies.integer(PendingCursor.reportedMs(pending.deliveredMs()));
            replies.integer(pending.deliveries());
        }
    }

    private void fullConsumers(final long most) {
        if (!out.expect(groups.row().consumers())) {
            return;
        }
        final Map<Long, List<Delivery>> deliveries = oldestByConsumer(most);
        replies.bulk("consumers");
        replies.arrayHeader((int) groups.row().consumers());
        for (ConsumerList consumer = groups.consumers(0); consumer.next() && !out.isOverfull(); ) {
            begin(4, consumer.name(), replies);
            replies.field("seen-time", consumer.seenMs());
            beginPending(consumer.pending(), most);
            for (final Delivery delivery : deliveries.getOrDefault(consumer.number(), List.of())) {
                replies.arrayHeader(3);
                replies.id(delivery.id());
                replies.integer(delivery.timeMs());
                replies.integer(delivery.count());
            }
        }
    }

    /** One pass serves all consumers. */
    private Map<Long, List<Delivery>> oldestByConsumer(final long most) {
        final Map<Long, List<Delivery>> deliveries = new HashMap<>();
        final PendingCursor pending = groups.pending();
        boolean has = pending.seek(MessageRange.LOWEST, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        while (has) {
            final List<Delivery> list = deliveries.computeIfAbsent(pending.consumer(), _ -> new ArrayList<>());
            if (list.size() < most && out.mayContinue()) {
                list.add(new Delivery(pending.id().copy(), pending.deliveredMs(), pending.deliveries()));
            }
            has = out.isWithinLimits() && (list.size() < most ? pending.next() : pending.nextRun());
        }
        return deliveries;
    }
}
