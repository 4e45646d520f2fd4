package io.quorumlog.sim;

import static io.quorumlog.sim.SimWorker.first;
import static io.quorumlog.sim.SimWorker.values;
import static io.quorumlog.sim.invariant.AllIsInLogOrder.text;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.JobSubmission;
import io.quorumlog.sim.invariant.JobSubmission.Answer;
import io.quorumlog.sim.invariant.JobSubmission.Effect;
import io.quorumlog.sim.invariant.JobSubmission.Mode;
import io.quorumlog.sim.invariant.JobsKeepTheirIdentity;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** One client's XJOBADD requests. It repeats those with an idempotent ID, whether or not they were answered. */
final class TrackedSubmissions {
    /** The default IDMP-MAXSIZE. The client then changes its producer name, so that no ID evicts another. */
    private static final int IDS_PER_PRODUCER = 100;

    private static final int RECENT_IDS = 6;
    private static final List<Effect> BY_CODE = List.of(Effect.DUPLICATE, Effect.ADDED, Effect.REPLACED);

    private record Repeatable(JobSubmission submission, String options) {}

    private final Simulation simulation;
    private final TrackedQueue queue;
    private final String client;
    private final SimRandom random;
    private final JobsKeepTheirIdentity rule;
    private final List<Repeatable> repeatable = new ArrayList<>();
    private final Set<String> answered = new HashSet<>();

    TrackedSubmissions(
            final Simulation simulation, final TrackedQueue queue, final String client, final SimRandom random) {
        this.simulation = simulation;
        this.queue = queue;
        this.client = client;
        this.random = random;
        rule = simulation.invariants().trackedJobs();
    }

    JobRequest next() {
        final int ids = repeatable.size();
        if (ids > 0 && random.percent(25)) {
            final Repeatable earlier = choose(repeatable.subList(Math.max(0, ids - RECENT_IDS), ids));
            return request(earlier.submission().repeatedWith(queue.newPayload()), earlier.options());
        }
        final String name = queue.newPayload();
        final String key = queue.anyKey(random);
        // REPLACE cancels the predecessors that XJOBCANCEL EARLIER must find, so some keys never get it.
        final Mode mode =
                queue.keys().indexOf(key) % 3 == 1 ? Mode.UNTIL_STARTED : random.oneOf(List.of(Mode.values()));
        final String after = mode == Mode.UNTIL_ENDED ? queue.predecessor(key) : "";
        final JobSubmission submission =
                new JobSubmission(name, name, key, mode, after, rule.history().now());
        String options = mode.name().replace('_', ' ') + (random.percent(30) ? " AT +" + random.below(400) + "ms" : "");
        options += after.isEmpty() ? "" : " AFTER " + after;
        if (random.percent(simulation.writerPlan().hasSmallTable() ? 10 : 40)) {
            options += " IDMP " + client + "." + (ids / IDS_PER_PRODUCER) + " " + name;
            repeatable.add(new Repeatable(submission, options));
        }
        return request(submission, options);
    }

    private Repeatable choose(final List<Repeatable> recent) {
        final List<Repeatable> unanswered = recent.stream()
                .filter(each -> !answered.contains(each.submission().name()))
                .toList();
        return random.oneOf(unanswered.isEmpty() || random.percent(30) ? recent : unanswered);
    }

    private JobRequest request(final JobSubmission submission, final String options) {
        rule.onSent(submission);
        return new JobRequest(
                String.join(
                        " ",
                        "XJOBADD",
                        TrackedQueue.NAME,
                        submission.key(),
                        options,
                        "FIELDS payload",
                        submission.payload()),
                reply -> onAnswer(submission, reply),
                failure -> onFailure(submission, failure));
    }

    private void onAnswer(final JobSubmission submission, final Reply reply) {
        final Answer answer = new Answer(
                BY_CODE.get(Integer.parseInt(first(reply))), text(values(reply).get(1)));
        final String jobId = answer.serial() + ":" + submission.key();
        rule.onAnswer(submission, answer);
        if (!answered.add(submission.name())) {
            if (rule.history().hasEnded(jobId)) {
                simulation.reached(Outcome.TRACKED_REPEAT_AFTER_THE_END);
            }
            return;
        }
        switch (answer.effect()) {
            case DUPLICATE -> simulation.reached(Outcome.TRACKED_DUPLICATE);
            case ADDED -> queue.onAdded(jobId);
            case REPLACED -> simulation.reached(Outcome.TRACKED_JOB_REPLACED);
        }
        if (answer.effect() != Effect.DUPLICATE && !rule.isStored(submission)) {
            simulation.reached(Outcome.TRACKED_REPEAT_AFTER_A_LOST_REPLY);
        }
    }

    private void onFailure(final JobSubmission submission, final Reply.Failure failure) {
        if (failure.text().startsWith("ERR this key belongs to")) {
            rule.onKeyRefused(submission);
        } else if (failure.text().matches("OOM.*tracked jobs.*")) {
            simulation.reached(Outcome.TRACKED_SHARE_FULL);
        }
    }
}
