package io.quorumlog.command.stream;

import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.Subcommands;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.ScheduleCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XINFO SCHEDULED. An instance holds one request's arguments, and what {@link #read} has found. */
final class ScheduledInfo {
    private static final int FIRST = 3;
    private static final long MAX_COUNT = 100;
    private static final int MAX_EXAMINED = 1000;
    private static final String START = "0";

    private final List<ScheduleRows.Entry> found = new ArrayList<>();
    private final boolean isFull;
    private long count;
    private @Nullable ScheduleKey key;
    private ScheduleRows.Entry after = ScheduleRows.Entry.LOWEST;
    private boolean hasCursor;
    private String nextCursor = START;
    private @Nullable CommandError error;

    ScheduledInfo(final ArgumentCursor arguments) {
        if (arguments.at(FIRST).accept(Keyword.KEY, 1)) {
            key = ScheduleKey.of(new UnsafeBuffer(arguments.request().argumentBytes(arguments.skip())));
        } else {
            count = arguments.number("count", 1, MAX_COUNT);
            hasCursor = arguments.accept(Keyword.CURSOR, 1);
        }
        if (hasCursor) {
            parseCursor(arguments.request().echo(arguments.skip()), arguments);
        }
        isFull = arguments.accept(Keyword.FULL);
        arguments.require(!arguments.hasNext(), Subcommands.wrongOptions(arguments.request()));
    }

    private void parseCursor(final String text, final ArgumentCursor arguments) {
        if (text.matches("[0-9a-f]{48}")) {
            final ByteBuffer numbers = ByteBuffer.wrap(HexFormat.of().parseHex(text));
            after = new ScheduleRows.Entry(numbers.getLong(), new StreamId().set(numbers.getLong(), numbers.getLong()));
        } else {
            arguments.require(text.equals(START), "ERR invalid cursor");
        }
    }

    /** For the selected stream. It may wait for the disk. */
    void read(final Call call) {
        final Streams streams = call.streams();
        if (key != null) {
            Optional.ofNullable(ScheduleCursor.holderOf(key, streams)).ifPresent(found::add);
            error = Replacement.withoutKeys("XINFO SCHEDULED with KEY", call);
            error = error == null && found.isEmpty() && !streams.schedules().hasReadAll()
                    ? Replacement.KEYS_UNKNOWN
                    : error;
            return;
        }
        final ScheduleCursor cursor = new ScheduleCursor(streams, after, MAX_EXAMINED);
        for (ScheduleRows.Entry next = cursor.next();
                next != null;
                next = found.size() < count ? cursor.next() : null) {
            found.add(next);
        }
        final ScheduleRows.Entry last = cursor.position();
        nextCursor = cursor.isAtEnd()
                ? START
                : "%016x%016x%016x"
                        .formatted(last.timeMs(), last.id().ms(), last.id().sequence());
    }

    /** Messages that can't move come last, without a time. */
    Result reply(final ReplyPlan plan, final Result result) {
        if (error != null) {
            return result.error(error.text());
        }
        if (hasCursor) {
            plan.replies.arrayHeader(2);
            plan.replies.bulk(nextCursor);
        }
        plan.replies.arrayHeader(found.size());
        for (final ScheduleRows.Entry entry : found) {
            plan.replies.arrayHeader(isFull ? 3 : 2);
            plan.replies.id(entry.id());
            if (entry.isHeld()) {
                plan.replies.nullBulk();
            } else {
                plan.replies.integer(entry.timeMs());
            }
            if (isFull) {
                final ScheduleRows.LastRun last = entry.lastRun();
                plan.replies.integer(last == null ? 0 : last.skipped());
            }
        }
        return result.plan(plan);
    }
}
