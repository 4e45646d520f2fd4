package io.quorumlog.command.stream;

import io.quorumlog.codec.record.Level;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.queue.ScheduleCursor;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** What a key names in the selected stream's schedule, and the plan to delete that message. It is made while reads may wait. */
final class Replacement {
    static final CommandError KEYS_UNKNOWN =
            CommandError.aborting("TRYAGAIN the leader is still reading the keys of this stream's messages");

    static final CommandError KEYS_SUSPENDED = CommandError.aborting(
            "TRYAGAIN SCHEDULE OFF has suspended this stream's keys; resume them with XCFGSET key SCHEDULE field target, or end them with XCFGSET key REPLACEBY OFF");

    final ScheduleKey key;

    // Both are null if no message has the key.
    final ScheduleRows.@Nullable Entry old;
    final @Nullable Removal removal;

    Replacement(final DirectBuffer value, final Streams streams) {
        key = ScheduleKey.of(value);
        old = ScheduleCursor.holderOf(key, streams);
        if (old == null) {
            removal = null;
        } else {
            removal = new Removal(streams, Removal.Mode.KEEPREF);
            removal.delete(old.id(), null);
        }
    }

    /** The error unless the selected stream has SCHEDULE and REPLACEBY; otherwise null. */
    static @Nullable CommandError withoutKeys(final String feature, final Call call) {
        final ScheduleRows schedule = call.streams().schedules();
        if (schedule.isOn() && schedule.keys().field() != null) {
            return null;
        }
        if (schedule.areKeysSuspended()) {
            return KEYS_SUSPENDED;
        }
        return CommandError.aborting(Objects.requireNonNullElse(
                call.levelError(feature, Level.VERSION_0_7),
                "ERR " + feature + " needs a stream with SCHEDULE and REPLACEBY; set them with XCFGSET"));
    }
}
