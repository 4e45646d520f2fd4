package io.quorumlog.sim;

import static io.quorumlog.sim.SimWorker.first;
import static io.quorumlog.sim.SimWorker.values;
import static io.quorumlog.sim.TrackedQueue.WITH_GROUP;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.JobHistory;
import io.quorumlog.sim.invariant.JobsKeepTheirIdentity;
import java.util.ArrayList;
import java.util.List;

/** One worker's requests to the tracked queue. It often reports late or twice, and sometimes with a plain XACK. */
final class TrackedWork {
    private final Simulation simulation;
    private final String consumer;
    private final SimRandom random;
    private final JobsKeepTheirIdentity rule;
    private final List<String> held = new ArrayList<>();

    TrackedWork(final Simulation simulation, final String consumer, final SimRandom random) {
        this.simulation = simulation;
        this.consumer = consumer;
        this.random = random;
        rule = simulation.invariants().trackedJobs();
    }

    boolean hasJob() {
        return !held.isEmpty();
    }

    JobRequest next() {
        if (!hasJob()) {
            return read();
        }
        return switch (random.below(10)) {
            case 0 -> acknowledge();
            case 1 -> fail(random.percent(50) ? "FAIL" : "SILENT");
            case 2, 3 -> fail("FATAL");
            case 4, 5 -> progress(random.oneOf(held));
            default -> succeed();
        };
    }

    JobRequest succeed() {
        final String id = take();
        final int since = rule.history().now();
        final String options = (random.percent(70) ? " IFOWNER " + consumer : "")
                + random.oneOf(List.of("", " DROPPED 70000", " RESULT " + id, " RESULT " + id));
        rule.successes().onReportSent(id);
        return new JobRequest("XJOBDONE " + WITH_GROUP + " " + id + options, reply -> {
            if (reply.equals(new Reply.Number(1)) && !simulation.mayLackSpace()) {
                final boolean isTracked = rule.successes().onReportAccepted(since, id);
                simulation.reached(isTracked ? Outcome.TRACKED_JOB_DONE : Outcome.TRACKED_REPORT_WITHOUT_A_JOB);
            }
        });
    }

    /** Without IFOWNER, it drops a job that was released, and in a paused group also one that has timed out. */
    JobRequest acknowledge() {
        final String id = take();
        if (random.percent(50)) {
            return new JobRequest("XACK " + WITH_GROUP + " " + id);
        }
        final int since = rule.history().now();
        return new JobRequest("XACK " + WITH_GROUP + " IFOWNER " + consumer + " " + id, reply -> {
            if (reply.equals(new Reply.Number(1))) {
                rule.successes().onAcknowledgedByOwner(since, id);
            }
        });
    }

    private JobRequest read() {
        final String reader = "GROUP " + JobHistory.GROUP + " " + consumer;
        return new JobRequest("XREADGROUP " + reader + " COUNT 2 STREAMS " + TrackedQueue.NAME + " >", reply -> {
            for (final Reply stream : values(reply)) {
                values(values(stream).get(1)).forEach(message -> held.add(first(message)));
            }
        });
    }

    private JobRequest fail(final String mode) {
        return new JobRequest("XNACK " + WITH_GROUP + " " + mode + " IDS 1 " + take() + " IFOWNER " + consumer);
    }

    private JobRequest progress(final String id) {
        return new JobRequest(String.join(" ", "XJOBPROGRESS", WITH_GROUP, consumer, id, id));
    }

    private String take() {
        final int at = random.below(held.size());
        return random.percent(85) ? held.remove(at) : held.get(at);
    }
}
