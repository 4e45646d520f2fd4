package io.quorumlog.stream.queue;

import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.Streams;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A run of a recurring message outside its times. It counts as the rule's last run, but changes neither its next time nor its skips. */
public final class ExtraRun {
    private final Streams streams;
    private final ScheduleRows.Entry rule;
    private final ScheduledTime time;
    private final Schedule settings;
    private final RunOverlap overlap;

    /** The rule's stream is selected, and has a schedule with these rows. */
    public ExtraRun(final Streams streams, final ScheduleRows.Entry rule, final ScheduledTime time) {
        this.streams = streams;
        this.rule = rule;
        this.time = time;
        settings = Objects.requireNonNull(streams.schedules().settings());
        overlap = new RunOverlap(streams, () -> {});
    }

    /** Whether the rule's mode forbids it. That may need the disk. */
    public boolean isSkipped() {
        final ScheduleRows.LastRun previous = rule.lastRun();
        return previous != null && overlap.skips(time.mode(), previous, settings.target());
    }

    /**
     * Adds the run to the target, and notes it in the rule's rows, in one atomic batch. Returns null if that is done.
     *
     * @param index of the rule's message, which is in memory
     */
    public MessageCopy.@Nullable Obstacle add(final long index) {
        final MessageCopy copy = new MessageCopy(streams, settings.target()).ofRun(settings.field(), streams.nowMs());
        final MessageCopy.Obstacle obstacle = copy.add(rule.id(), index, ScheduleRows.CHANGE_BYTES);
        if (obstacle == null) {
            final ScheduleRows schedule = streams.schedules();
            schedule.load();
            schedule.add(overlap.afterRun(rule, copy));
            schedule.store();
        }
        return obstacle;
    }
}
