package io.quorumlog.command.stream;

import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.group.DueOrder;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.Delivery;
import io.quorumlog.stream.queue.DeliveryGate;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The streams that an XREADGROUP names, and the checks that they must pass before its first change. */
final class GroupSources {
    private static final String MEANINGLESS_ID =
            "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read"
                    + " the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would"
                    + " just return an empty result set.";

    /**
     * A stream with its ID.
     *
     * @param after null for new messages; otherwise the consumer's pending messages after this ID are wanted
     * @param error of the ID, which Redis reports only if the group exists
     */
    record Source(
            UnsafeBuffer name,
            @Nullable StreamId after,
            @Nullable String error) {}

    final UnsafeBuffer group = new UnsafeBuffer(0, 0);

    /** Whether a stream can return pending messages for the ID {@code >}. */
    boolean mayRedeliver;

    /** The streams that the last check has found to have messages, and an estimate of their reply's heap. */
    int answering;

    long planBytes;

    private final StreamsRead read;
    private final Streams streams;
    private final Groups groups;
    private final GroupConsumer consumer;
    private final List<Source> all = new ArrayList<>();
    private int bytes;

    GroupSources(final StreamsRead read, final GroupConsumer consumer) {
        this.read = read;
        this.consumer = consumer;
        streams = read.streams;
        groups = streams.groups();
    }

    void parse(final UnsafeBuffer name, final ArgumentCursor id) {
        if (all.isEmpty()) {
            group.wrap(id.request().argumentBytes(read.groupAt));
            consumer.name.wrap(id.request().argumentBytes(read.groupAt + 1));
        }
        final StreamId after = id.accept('>') ? null : new StreamId();
        final String error =
                after == null || id.acceptId(after) ? null : id.accept('$') ? MEANINGLESS_ID : Errors.INVALID_ID;
        id.require(
                after == null || !read.hasIsolationOption(),
                "ERR ISOLATED and SKIPISOLATED need the ID > for every stream");
        all.add(new Source(name, after, error));
        bytes += StreamsRead.SOURCE_BYTES + name.capacity();
    }

    int size() {
        return all.size();
    }

    Source get(final int position) {
        return all.get(position);
    }

    /** An estimate of their heap. */
    int bytes() {
        return group.capacity() + consumer.name.capacity() + bytes;
    }

    /** Returns false if the stream or the group was deleted after an earlier part. */
    boolean select(final Source source) {
        return streams.find(source.name()) && groups.select(group);
    }

    /** For the selected stream. */
    Delivery newDelivery() {
        return new Delivery(streams, read.redelivery, read.claimMs, !read.isNoAck);
    }

    /** Whether another attempt may find a new message or an error. */
    boolean mayHaveChanged() {
        return all.stream()
                .anyMatch(
                        source -> !select(source) || (hasNew() && newDelivery().hasWork()));
    }

    /** Returns the first error, or null. */
    @Nullable
    CommandError check() {
        answering = 0;
        planBytes = ReplyPlan.PART_BYTES;
        for (final Source source : all) {
            final CommandError error = check(source);
            if (error != null) {
                return error;
            }
            final boolean redelivers = Delivery.mayRedeliver(groups, read.claimMs);
            mayRedeliver |= redelivers;
            if (source.after() != null
                    || hasNew()
                    || (redelivers && groups.row().pending() > 0)) {
                final long pending = source.after() == null ? 0 : consumer.pending(read.mostOfStream(read.maxCount));
                answering++;
                planBytes += 3 * ReplyPlan.PART_BYTES
                        + source.name().capacity()
                        + pending * IdList.BYTES_PER_ID
                        + (1 + pending / Lookups.MAX_MESSAGES) * (ReplyPlan.PART_BYTES + streams.snapshot().length);
            }
        }
        final long listed = Math.min(
                read.mostOfStream(Lookups.MAX_MESSAGES) * answering, Math.max(Lookups.MAX_MESSAGES, answering));
        planBytes += mayRedeliver ? 2L * IdList.BYTES_PER_ID * Math.min(listed, read.maxCount) : 0;
        return read.call.memoryError(planBytes);
    }

    private @Nullable CommandError check(final Source source) {
        if (!streams.select(source.name(), 0, source.name().capacity()) || !groups.select(group)) {
            return CommandError.of(Lookups.noStreamOrGroup(source.name().byteArray(), group.byteArray())
                    + " in XREADGROUP with GROUP option");
        }
        if (source.error() != null) {
            return CommandError.of(source.error());
        }
        if (read.isNoAck && source.after() == null && !Delivery.allowsNoAck(groups)) {
            return CommandError.of(
                    "ERR NOACK can't be used with ORDERBY, because only XACK frees a key for its next message");
        }
        if (read.redelivery == DueOrder.ISOLATED) {
            return null; // It takes no new message, and a group with pending ones has room for a consumer.
        }
        if (!streams.room().has(TableRoom.Use.CONSUMER) && !consumer.select()) {
            return Lookups.tableError(streams, TableRoom.Use.CONSUMER);
        }
        final boolean isRefused = source.after() == null && !read.isNoAck && new DeliveryGate(streams).refusesNew();
        return isRefused && hasNew() && !newDelivery().hasWork() ? Lookups.pendingError(streams, 1) : null;
    }

    private boolean hasNew() {
        return streams.tree().hasAfter(groups.row().lastId());
    }
}
