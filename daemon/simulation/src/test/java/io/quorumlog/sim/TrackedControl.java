package io.quorumlog.sim;

import static io.quorumlog.sim.SimWorker.first;
import static io.quorumlog.sim.SimWorker.values;
import static io.quorumlog.sim.TrackedQueue.NAME;
import static io.quorumlog.sim.TrackedQueue.SCHEDULE;
import static io.quorumlog.sim.TrackedQueue.WITH_GROUP;
import static io.quorumlog.sim.invariant.AllIsInLogOrder.text;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.CancelsReachPredecessors.Cancellation;
import io.quorumlog.sim.invariant.JobsKeepTheirIdentity;
import io.quorumlog.sim.invariant.ObservedJob;
import io.quorumlog.sim.invariant.ObservedJob.Place;
import io.quorumlog.sim.invariant.ObservedJob.Position;
import io.quorumlog.sim.invariant.ReportedJob;
import io.quorumlog.sim.invariant.TrackingSparesOtherJobs.Tracking;
import java.util.ArrayList;
import java.util.List;

/** One operator's requests. It looks up, lists, cancels and retries tracked jobs, and removes, copies and tracks their messages. */
final class TrackedControl {
    private static final String FIRST_CURSOR = "0";

    /** The pages of a listing so far. */
    private record Listing(int since, String cursor, List<ReportedJob> records) {}

    private final Simulation simulation;
    private final TrackedQueue queue;
    private final SimRandom random;
    private final JobsKeepTheirIdentity rule;
    private Listing listing = new Listing(0, FIRST_CURSOR, List.of());

    TrackedControl(final Simulation simulation, final TrackedQueue queue, final SimRandom random) {
        this.simulation = simulation;
        this.queue = queue;
        this.random = random;
        rule = simulation.invariants().trackedJobs();
    }

    JobRequest lookUp() {
        return lookUp(List.of(anyReference(), anyReference(), anyReference()));
    }

    JobRequest lookUp(final List<String> references) {
        final int since = rule.history().now();
        final String command = "XJOBGET " + NAME + (random.percent(50) ? " FULL " : " ");
        return new JobRequest(command + String.join(" ", references), reply -> {
            for (int at = 0; at < references.size(); at++) {
                final ReportedJob record = ReportedJob.of(values(reply).get(at));
                rule.onRecord(since, references.get(at), record);
                if (!record.get("progress").isEmpty()) {
                    simulation.reached(Outcome.TRACKED_PROGRESS_READ);
                }
            }
        });
    }

    JobRequest nextPage() {
        final int since = rule.history().now();
        final Listing before =
                listing.cursor().equals(FIRST_CURSOR) ? new Listing(since, FIRST_CURSOR, List.of()) : listing;
        return new JobRequest(
                "XJOBLIST " + NAME + " " + before.cursor() + " " + random.between(1, 12),
                reply -> onPage(since, before, reply));
    }

    JobRequest newestPage() {
        final int since = rule.history().now();
        final String state = random.oneOf(List.of("scheduled", "ready", "running", "dead", "done", "canceled"));
        return new JobRequest("XJOBLIST " + NAME + " 0 4 REV " + state, reply -> checkPage(since, reply));
    }

    private void onPage(final int since, final Listing before, final Reply reply) {
        final List<ReportedJob> records = new ArrayList<>(before.records());
        records.addAll(checkPage(since, reply));
        listing = new Listing(before.since(), first(reply), records);
        if (listing.cursor().equals(FIRST_CURSOR)) {
            rule.replies().onListed(before.since(), records);
            if (!before.records().isEmpty()) {
                simulation.reached(Outcome.TRACKED_JOBS_LISTED_IN_PAGES);
            }
        }
    }

    private List<ReportedJob> checkPage(final int since, final Reply reply) {
        final List<ReportedJob> records =
                values(values(reply).get(1)).stream().map(ReportedJob::of).toList();
        records.forEach(record -> rule.onRecord(since, record.get("position"), record));
        return records;
    }

    JobRequest cancel() {
        final String reference = random.percent(50) ? "key:" + queue.anyKey(random) : queue.recentJobId(random);
        final String states = random.percent(50) ? "" : " scheduled ready running retrying";
        return random.percent(50) ? cancelWithEarlier(reference, states) : act("XJOBCANCEL", reference, states);
    }

    private JobRequest cancelWithEarlier(final String reference, final String states) {
        final int since = rule.history().now();
        final Cancellation request = new Cancellation(reference, true, since);
        rule.cancellations().onSent(request);
        return new JobRequest("XJOBCANCEL " + NAME + " " + reference + " EARLIER" + states, reply -> {
            final String state = text(values(reply).get(1));
            if (first(reply).equals("1")) {
                rule.replies().onAnyCanceled(since, reference.substring(reference.indexOf(':') + 1), state);
            } else {
                rule.replies().onAction(since, reference, state);
            }
            if (!state.equals("ordered") && rule.cancellations().onAnswer(request)) {
                simulation.reached(Outcome.TRACKED_PREDECESSOR_CANCELED);
            }
        });
    }

    JobRequest delete() {
        return act("XJOBCANCEL", anyReference(), " NOFIELDS scheduled ready running retrying dead done canceled");
    }

    JobRequest retry() {
        final List<String> dead = rule.history().jobs().stream()
                .filter(job -> job.state() == ObservedJob.State.DEAD)
                .map(ObservedJob::id)
                .toList();
        final String reference = dead.isEmpty() || random.percent(50) ? anyReference() : random.oneOf(dead);
        // The messages do not show whether a small table has made a dead letter plain.
        final boolean isAmbiguous =
                reference.startsWith("dead:") && simulation.writerPlan().hasSmallTable();
        return isAmbiguous ? lookUp() : act("XJOBRETRY", reference, "");
    }

    private JobRequest act(final String command, final String reference, final String options) {
        final int since = rule.history().now();
        final boolean cancels = command.equals("XJOBCANCEL");
        final Cancellation cancellation = new Cancellation(reference, false, since);
        if (cancels) {
            rule.cancellations().onSent(cancellation);
        }
        return new JobRequest(command + " " + NAME + " " + reference + options, reply -> {
            if (cancels) {
                rule.cancellations().onAnswer(cancellation);
            }
            final String state = text(values(reply).get(1));
            rule.replies().onAction(since, reference, state);
            if (state.equals("taken")) {
                simulation.reached(Outcome.TRACKED_REQUEUE_REFUSED);
            }
            final boolean leavesState = first(reply).equals("1") && (cancels || !state.equals("retrying"));
            if (leavesState && queue.jobIds().contains(reference)) {
                rule.replies().onChanged(since, reference, state);
                if (cancels || state.equals("dead")) {
                    simulation.reached(cancels ? Outcome.TRACKED_JOB_CANCELED : Outcome.TRACKED_JOB_REQUEUED);
                }
            }
        });
    }

    /** These commands know nothing about tracked jobs. */
    JobRequest removeMessages() {
        final Position position = anyPosition();
        final String stream = position.place().stream();
        return new JobRequest(
                switch (random.below(16)) {
                    case 0 -> "DEL " + stream;
                    case 1, 2, 3 -> "XGROUP SETID " + WITH_GROUP + " $";
                    case 4, 5 -> "XCANCEL " + SCHEDULE + " " + queue.anyKey(random);
                    case 6, 7 -> "XTRIM " + NAME + " MAXLEN " + random.below(3);
                    case 8, 9 -> "XTRIM " + stream + " MINID " + position.id();
                    case 10 -> "XACKDEL " + WITH_GROUP + " IDS 1 " + position.id();
                    default -> "XDEL " + stream + " " + position.id();
                });
    }

    /** Adds a message with the serial and the key of a tracked job. */
    JobRequest copy() {
        final String identity = " job-serial " + queue.recentJobId(random).replace(":", " job-key ");
        final String start = " NOMKSTREAM *" + identity;
        final String payload = " payload " + queue.newPayload();
        return new JobRequest(
                switch (random.below(5)) {
                    case 0 -> "XADD " + SCHEDULE + start + payload + " job-at +50ms";
                    case 1 ->
                        "XADD " + Place.OUTCOME.stream() + " NOMKSTREAM " + (random.percent(80) ? asImport() : "*")
                                + identity + " job-state done job-attempts 1" + payload;
                    default -> "XADD " + NAME + start + payload;
                });
    }

    /** The options and the ID with which an import adds the next outcome. */
    private String asImport() {
        final String last = rule.history().positions().stream()
                .filter(position -> position.place() == Place.OUTCOME)
                .map(Position::id)
                .reduce("0-0", (earlier, later) -> later);
        final int sequenceAt = last.indexOf('-') + 1;
        return "IFLAST " + last + " " + last.substring(0, sequenceAt)
                + (Long.parseLong(last.substring(sequenceAt)) + 1);
    }

    /** The message is a live job, a copy, or one whose queue was deleted. Sometimes the ID is that of another job. */
    JobRequest track() {
        final int since = rule.history().now();
        final Position position = anyPosition();
        final String jobId = rule.history()
                .claimAt(position)
                .filter(job -> random.percent(90))
                .map(ObservedJob::id)
                .orElseGet(() -> queue.recentJobId(random));
        final Tracking request = new Tracking(jobId, position, random.percent(20));
        final boolean wasPlain = rule.history().jobs().stream().noneMatch(job -> jobId.equals(job.id()));
        rule.tracking().onSent(request);
        final String command = "XJOBTRACK " + NAME + " " + jobId + " " + position;
        return new JobRequest(command + (request.isEarlier() ? " EARLIER" : ""), reply -> {
            rule.tracking().onAnswer(since, request, text(values(reply).get(1)));
            if (wasPlain && first(reply).equals("1")) {
                simulation.reached(Outcome.TRACKED_AGAIN);
            }
        });
    }

    private String anyReference() {
        return switch (random.below(3)) {
            case 0 -> "key:" + queue.anyKey(random);
            case 1 -> queue.recentJobId(random);
            default -> anyPosition().toString();
        };
    }

    private Position anyPosition() {
        final Place place = random.oneOf(List.of(Place.values()));
        final List<Position> positions = rule.history().positions().stream()
                .filter(position -> position.place() == place)
                .toList();
        return positions.isEmpty() ? new Position(place, "1-0") : random.oneOf(positions);
    }
}
