package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.KeyQueues;
import io.quorumlog.stream.group.PendingCounts;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.group.RateLimit;
import io.quorumlog.stream.queue.DeliveryGate;
import io.quorumlog.stream.queue.MessageKeys;
import io.quorumlog.stream.queue.ScheduleCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** XINFO WAITING, for the selected stream. */
final class WaitingInfo {
    /** The position of FULL, which adds further fields. */
    static final int OPTION = 4;

    private static final int GROUP = 3;
    private static final int MAX_KEYS = 10;
    private static final int MAX_EXAMINED = 1000;

    private WaitingInfo() {}

    /** Returns null if the request names a group that does not exist. */
    static @Nullable ReplyPlan describe(final Request request, final Streams streams, final ReplyPlan plan) {
        if (request.argumentCount() == GROUP) {
            schedule(streams, plan.replies);
        } else if (Lookups.selectGroup(request, GROUP, streams)) {
            group(streams, request.argumentCount() > OPTION, plan.replies);
        } else {
            return null;
        }
        return plan;
    }

    private static void schedule(final Streams streams, final Replies replies) {
        final ScheduleRows schedule = streams.schedules();
        final long scheduled = schedule.isOn() ? streams.row().length() : 0;
        final ScheduleCursor cursor = new ScheduleCursor(streams, ScheduleRows.Entry.LOWEST, MAX_EXAMINED);
        cursor.next();
        // After very many canceled messages, the last of them is the best estimate.
        final ScheduleRows.Entry next =
                scheduled == 0 || cursor.isAtEnd() || cursor.position().isHeld() ? null : cursor.position();
        replies.mapHeader(4);
        replies.field("scheduled", scheduled);
        replies.bulk("next-time");
        if (next == null) {
            replies.nullBulk();
        } else {
            replies.integer(next.timeMs());
        }
        replies.field("overdue-ms", next == null ? 0 : next.overdueMs(streams.nowMs()));
        replies.field("errors", schedule.errors());
    }

    private static void group(final Streams streams, final boolean isFull, final Replies replies) {
        final Groups groups = streams.groups();
        final List<KeyQueues.Queue> queues =
                groups.row().waiting == 0 ? List.of() : groups.queues().longest(MAX_KEYS);
        final RateLimit rate = groups.rate();
        final boolean showsRate = isFull && rate.limit() > 0;
        replies.mapHeader((isFull ? 12 : 4) + (showsRate ? 3 : 0));
        replies.field("pending", groups.row().pending());
        replies.field("maxpending", groups.row().policy().maxPending());
        replies.field("waiting", groups.row().waiting);
        replies.bulk("keys");
        replies.arrayHeader(queues.size());
        for (final KeyQueues.Queue queue : queues) {
            key(queue, streams, isFull, replies);
        }
        if (isFull) {
            final PendingCounts counts = new PendingCounts(groups);
            replies.field("ready", groups.row().lag(streams.tree()) + counts.ready);
            replies.field("retrying", counts.retrying);
            replies.field("delayed-retries", counts.delayed);
            replies.field("exhausted", counts.exhausted);
            replies.field("paused-since", groups.row().pausedSinceMs());
            replies.field("in-flight", counts.inFlight);
            replies.field("undelivered", groups.row().undelivered());
            replies.field("backlog-full", new DeliveryGate(streams).isAtTableLimit() ? 1 : 0);
        }
        if (showsRate) {
            replies.field("rate", rate.limit());
            replies.field("rate-ms", rate.spanMs());
            replies.field("rate-limited-until", rate.limitedUntilMs());
        }
    }

    private static void key(
            final KeyQueues.Queue queue, final Streams streams, final boolean isFull, final Replies replies) {
        final byte[] key = new MessageKeys(streams).shown(queue);
        final byte[] missingField =
                isFull && queue.hash() == KeyQueues.NO_KEY ? streams.groups().orderField() : null;
        replies.mapHeader(missingField == null ? 5 : 6);
        replies.bulk("key");
        if (key == null) {
            replies.nullBulk();
        } else {
            replies.bulk(key);
        }
        replies.field("waiting", queue.length() - 1);
        final PendingCursor head = streams.groups().headOf(queue.hash());
        replies.bulk("id");
        replies.id(head.id());
        replies.bulk("consumer");
        new ConsumerNames(streams.groups()).write(head.consumer(), replies);
        replies.field("deliveries", head.deliveries());
        if (missingField != null) {
            replies.bulk("missing-field");
            replies.bulk(missingField);
        }
    }
}
