package io.quorumlog.command.stream;

import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.stream.JobId;
import io.quorumlog.stream.JobRow;
import io.quorumlog.stream.JobRows;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.queue.ScheduleCursor;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** What a key names in the selected stream's schedule, and the plan to delete that message. It is made while reads may wait. */
public final class Replacement {
    public static final CommandError KEYS_UNKNOWN =
            CommandError.aborting("TRYAGAIN the leader is still reading the keys of this stream's messages");

    public static final CommandError KEYS_SUSPENDED = CommandError.aborting(
            "TRYAGAIN SCHEDULE OFF has suspended this stream's keys; resume them with XCFGSET key SCHEDULE field target, or end them with XCFGSET key REPLACEBY OFF");

    /** The outbox relay matches its first words, and then fails one row instead of holding the whole stream. */
    static final CommandError KEY_IS_TRACKED = CommandError.aborting(
            "ERR this key belongs to a recurring or tracked job, here a tracked one; submit it with REPLACE, or cancel it first");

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

    /** Whether the message that has the key is a tracked job. */
    boolean isOfTrackedJob(final Schedule schedule, final Streams streams) {
        if (old == null || streams.jobs().count() == 0) {
            return false;
        }
        final long queue = streams.keepingSelection(() -> streams.find(schedule.target()) ? streams.row().number : 0);
        if (queue == 0) {
            return false;
        }
        final JobRows jobs = streams.jobs();
        final long number = streams.row().number;
        final JobRow latest = jobs.latest(queue, key);
        if (latest != null && latest.pointer().isAt(number, old.id())) {
            return true;
        }
        // After an import, an earlier job can be scheduled too. Only its message tells its serial.
        if (jobs.nextEarlier(queue, new JobId(key, 0), 1) == null) {
            return false;
        }
        final long index = streams.tree().find(streams.tree().rankFrom(old.id()));
        return jobs.ofMessage(queue, number, old.id(), streams.reader().fields(index, old.id())) != null;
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
        return CommandError.aborting(
                "ERR " + feature + " needs a stream with SCHEDULE and REPLACEBY; set them with XCFGSET");
    }
}
