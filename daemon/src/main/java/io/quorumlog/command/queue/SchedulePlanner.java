package io.quorumlog.command.queue;

import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.stream.JobSettings;
import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.StreamSettings;
import org.agrona.concurrent.UnsafeBuffer;

/** Plans the streams in which a queue's jobs wait for their time. */
record SchedulePlanner(Declaration wanted, StoredQueues stored, Plan plan) {
    private static final String DELAY_FIELD = "at";

    // The fields that the job libraries use.
    private static final String TIME_FIELD = "job-at";
    private static final String KEY_FIELD = "job-key";

    void planSchedules() {
        final String delays = wanted.value(Option.DELAYSTREAM);
        if (delays != null) {
            planDelayStream(delays);
        }
        final String name = Names.schedule(wanted.queue);
        if (needsJobSchedule(name)) {
            plan.require(!name.equals(delays), servesAnotherPurpose(name));
            planJobSchedule(name);
        }
    }

    /** Whether the stream is a schedule whose messages move to the queue. */
    boolean feedsQueue(final String name) {
        final Schedule schedule = stored.settings(name).schedule();
        return schedule != null && schedule.target().equals(Names.buffer(wanted.queue));
    }

    private void planDelayStream(final String name) {
        plan.requireSight(stored.maySee(name), StreamRight.MANAGE, name, Option.DELAYSTREAM);
        if (!feedsQueue(name)) {
            requireUnused(name);
            plan.add(Option.DELAYSTREAM, "XCFGSET", name, "SCHEDULE", DELAY_FIELD, wanted.queue);
        }
    }

    /** A program that has no right on the schedule does not use it, so its declaration skips it. */
    private boolean needsJobSchedule(final String name) {
        final JobSettings tracking = stored.tracking(wanted.queue);
        if (tracking == null && wanted.has(Option.TRACKED)) {
            return true;
        }
        final boolean isTracked = tracking != null && tracking.schedule().equals(Names.buffer(name));
        final boolean isDeclared = wanted.has(Option.SCHEDULED) || (wanted.has(Option.TRACKED) && isTracked);
        return isDeclared && (wanted.mode == Mode.SET || stored.maySee(name));
    }

    private void planJobSchedule(final String name) {
        final Option cause = wanted.has(Option.TRACKED) ? Option.TRACKED : Option.SCHEDULED;
        plan.requireSight(stored.maySee(name), StreamRight.MANAGE, name, cause);
        final StreamSettings settings = stored.settings(name);
        final Schedule schedule = settings.schedule();
        final UnsafeBuffer keyField = settings.keyField();
        if (schedule == null && keyField == null) {
            requireUnused(name);
            plan.add(cause, "XCFGSET", name, "SCHEDULE", TIME_FIELD, wanted.queue, "REPLACEBY", KEY_FIELD);
            return;
        }
        plan.require(Names.buffer(KEY_FIELD).equals(keyField), servesAnotherPurpose(name));
        if (schedule != null) {
            plan.require(
                    feedsQueue(name) && schedule.field().equals(Names.buffer(TIME_FIELD)), servesAnotherPurpose(name));
            return;
        }
        // An operator or an import has turned SCHEDULE off for a while. That must not stop programs from starting.
        plan.require(
                wanted.mode != Mode.SET,
                "CONFLICT the stream " + Names.quoted(name) + " is suspended, as after an import; to resume it, run:"
                        + " xcfgset " + Names.shown(name) + " schedule " + TIME_FIELD + " "
                        + Names.shown(wanted.queue));
    }

    private void requireUnused(final String name) {
        plan.require(stored.settings(name).schedule() == null && stored.isUnused(name), servesAnotherPurpose(name));
    }

    private String servesAnotherPurpose(final String name) {
        return "CONFLICT the stream " + Names.quoted(name) + " serves another purpose, so it can't hold the scheduled"
                + " jobs of " + Names.quoted(wanted.queue) + "; delete it, or choose another name";
    }
}
