package io.quorumlog.command.queue;

import io.quorumlog.request.Errors;
import io.quorumlog.stream.CountLimit;
import java.util.List;
import java.util.Objects;

/** Compares a declaration with the table, part by part, in the order in which the planned commands must run. */
final class QueuePlanner {
    private final Declaration wanted;
    private final StoredQueues stored;
    private final Plan plan;
    private final SchedulePlanner schedules;

    QueuePlanner(final Declaration wanted, final StoredQueues stored) {
        this.wanted = wanted;
        this.stored = stored;
        plan = new Plan(wanted);
        schedules = new SchedulePlanner(wanted, stored, plan);
    }

    Plan plan() {
        plan.require(wanted.mode != Mode.OPEN || stored.exists(wanted.queue), Errors.NO_SUCH_KEY);
        plan.require(
                stored.settings(wanted.queue).schedule() == null,
                "CONFLICT " + Names.quoted(wanted.queue)
                        + " is a stream for scheduled jobs; create the queue on its target");

        final GroupPlanner groups = new GroupPlanner(wanted, stored, plan);
        final String group = groups.choose();
        plan.group = group;
        final GroupPolicy policy = group == null ? null : groups.planGroup(group);

        planTrimming();
        schedules.planSchedules();
        final TrackingPlanner tracking = new TrackingPlanner(wanted, stored, plan);
        tracking.planTracking();
        if (group != null && policy != null) {
            new DeadLetterPlanner(wanted, stored, plan).planDeadLetters(group, policy);
        }
        tracking.planKeptOutcomes();
        return plan;
    }

    /** Only a new stream gets TRIMACKED unasked, because an existing one may have readers without a group. */
    private void planTrimming() {
        if (isNewStream()) {
            plan.add(List.of(), List.of("XCFGSET", wanted.queue, "TRIMACKED", wanted.value(Option.TRIMACKED, "0")));
            return;
        }
        final String old = stored.kept(wanted.queue, CountLimit.Kind.TRIMACKED);
        if (!wanted.overwrites(Option.TRIMACKED)) {
            plan.report(Option.TRIMACKED, old, old);
            return;
        }
        final String next = wanted.value(Option.TRIMACKED, Objects.requireNonNullElse(old, "0"));
        plan.report(Option.TRIMACKED, old, next);
        if (!next.equals(old)) {
            plan.add(Option.TRIMACKED, "XCFGSET", wanted.queue, "TRIMACKED", next);
        }
    }

    /** After DEL, a scheduled job creates the stream again, but without its group and its settings. */
    private boolean isNewStream() {
        if (!stored.exists(wanted.queue)) {
            return true;
        }
        return plan.group != null
                && !stored.settings(wanted.queue).countLimit().isOn()
                && schedules.feedsQueue(Names.schedule(wanted.queue))
                && stored.groupNames(wanted.queue).isEmpty();
    }
}
