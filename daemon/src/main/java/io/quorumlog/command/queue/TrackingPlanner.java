package io.quorumlog.command.queue;

import io.quorumlog.stream.JobSettings;
import java.util.List;
import java.util.Objects;

/** Plans the options TRACKED and JOBS-MAXAGE. */
record TrackingPlanner(Declaration wanted, StoredQueues stored, Plan plan) {
    void planTracking() {
        if (!wanted.has(Option.TRACKED)) {
            return;
        }
        final String queue = wanted.queue;
        final JobSettings tracking = stored.tracking(queue);
        if (tracking == null) {
            final String group = Objects.requireNonNull(plan.group);
            plan.add(Option.TRACKED, "XCFGSET", queue, "JOBS", group, Names.schedule(queue), Names.outcomes(queue));
            if (stored.exists(queue)) {
                plan.report(Option.TRACKED, null, "1");
            }
            return;
        }
        final String tracked = Names.of(tracking.group());
        if (plan.group != null && !plan.group.equals(tracked)) {
            plan.require(
                    wanted.mode != Mode.SET,
                    "CONFLICT a stream tracks the jobs of only one group, and that is " + Names.quoted(tracked));
            plan.differences.add(List.of("kept", "jobs-group", tracked, plan.group));
        }
    }

    void planKeptOutcomes() {
        final String declaredMs = wanted.value(Option.JOBS_MAXAGE);
        if (declaredMs == null) {
            return;
        }
        final JobSettings tracking = stored.tracking(wanted.queue);
        if (tracking == null) {
            plan.require(
                    wanted.has(Option.TRACKED),
                    "ERR only tracked jobs have results, so JOBS-MAXAGE needs TRACKED; add --tracked");
            plan.add(Option.JOBS_MAXAGE, "XCFGSET", Names.outcomes(wanted.queue), "MAXAGE", declaredMs);
            return;
        }
        final String oldMs = Long.toString(tracking.maxAgeMs());
        final String nextMs = wanted.resolve(Option.JOBS_MAXAGE, oldMs);
        plan.report(Option.JOBS_MAXAGE, oldMs, nextMs);
        if (!oldMs.equals(nextMs)) {
            final String outcomes = Names.of(tracking.outcomes());
            if (!stored.exists(outcomes)) {
                // Repeating the setting creates the deleted stream again.
                final String group = Names.of(tracking.group());
                final String schedule = Names.of(tracking.schedule());
                plan.add(Option.JOBS_MAXAGE, "XCFGSET", wanted.queue, "JOBS", group, schedule, outcomes);
            }
            plan.add(Option.JOBS_MAXAGE, "XCFGSET", outcomes, "MAXAGE", declaredMs);
        }
    }
}
