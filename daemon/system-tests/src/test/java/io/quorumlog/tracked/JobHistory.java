package io.quorumlog.tracked;

import static io.quorumlog.tracked.Replies.element;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.tracked.Replies.Fields;
import io.quorumlog.tracked.Submission.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects what producers and workers were told, and compares it with the cluster once all jobs have ended. */
final class JobHistory {
    private final Map<String, Submission> submissions = new HashMap<>();
    private final Map<String, Job> jobs = new LinkedHashMap<>();
    private final Set<String> cases = new HashSet<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    private static final class Job {
        @Nullable
        String newestPayload;

        final Set<String> deliveredPayloads = new HashSet<>();
        /** The states that a cancellation, a purge or a successor may have caused. */
        final Set<String> possibleEnds = new HashSet<>();
        /** The final states that clients were told. */
        final Set<String> seenEnds = new HashSet<>();

        final Set<String> reportedResults = new HashSet<>();
        final Set<String> confirmedResults = new HashSet<>();
        /** Its outcomes and dead letters. */
        final List<Fields> endMessages = new ArrayList<>();
    }

    private Job job(String id) {
        return jobs.computeIfAbsent(id, first -> new Job());
    }

    synchronized void add(Submission submission) {
        submissions.put(submission.payload(), submission);
        Fields before = submission.before();
        if (before != null) {
            String state = before.get("state");
            assertEquals(submission.mode().effectAfter(state), submission.effect(), submission::toString);
            cases.add(submission.mode() + " " + state);
        }
    }

    synchronized void addRemoval(String id, String state, boolean isConfirmed) {
        job(id).possibleEnds.add(state);
        if (isConfirmed) {
            job(id).seenEnds.add(state);
        }
    }

    synchronized void addWorkerLine(String line) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
            case ChaosWorker.STARTED -> job(words[1]).deliveredPayloads.add(words[2]);
            case ChaosWorker.REPORTING -> job(words[1]).reportedResults.add(words[2]);
            case ChaosWorker.CONFIRMED -> job(words[1]).confirmedResults.add(words[2]);
            default -> throw new AssertionError("a worker printed " + line);
        }
    }

    synchronized int size() {
        return submissions.size();
    }

    synchronized boolean hasEachModeMetEachState() {
        return cases.size()
                == Submission.Mode.values().length * (Submission.UNFINISHED.size() + Submission.ENDED.size());
    }

    /** Returns how often each effect and each final state occurred. */
    synchronized Map<String, Integer> check(RetryingClient client) {
        List<Fields> order = messages(client, "order");
        assertEquals(submissions.size(), order.size());
        Map<String, String> latestJobs = new HashMap<>();
        for (Fields entry : order) {
            Submission submission = Objects.requireNonNull(submissions.get(entry.get("payload")));
            replay(submission, latestJobs.put(submission.key(), submission.job()));
        }
        for (String stream : List.of("q:outcomes", "q:dead")) {
            messages(client, stream)
                    .forEach(message -> job(message.job()).endMessages.add(message));
        }
        jobs.forEach((id, job) -> checkEnd(
                id, job, Replies.jobRecord(client.call("XJOBGET q " + id)).get("state")));
        return counts;
    }

    private static List<Fields> messages(RetryingClient client, String stream) {
        return Replies.list(client.call("XRANGE " + stream + " - +")).stream()
                .map(message -> Replies.fields(element(message, 1)))
                .toList();
    }

    private void replay(Submission submission, @Nullable String latestJob) {
        counts.merge(submission.effect().name(), 1, Integer::sum);
        Job job = job(submission.job());
        if (submission.effect() == Effect.ADDED) {
            assertNull(job.newestPayload, () -> "an ID was reused by " + submission);
        } else {
            assertEquals(latestJob, submission.job(), () -> "the holder in " + submission);
        }
        if (submission.effect() != Effect.DUPLICATE) {
            job.newestPayload = submission.payload();
        }
        if (submission.mode() == Submission.Mode.REPLACE && submission.effect() == Effect.ADDED && latestJob != null) {
            job(latestJob).possibleEnds.add("canceled");
        }
        Fields before = submission.before();
        if (before != null && latestJob != null && Submission.ENDED.contains(before.get("state"))) {
            job(latestJob).seenEnds.add(before.get("state"));
        }
    }

    private void checkEnd(String id, Job job, String state) {
        counts.merge(state, 1, Integer::sum);
        String subject = "job " + id + " is " + state;
        assertTrue(job.newestPayload != null, subject + ", but no submission has added it");
        assertTrue(Submission.ENDED.contains(state), subject + " in an empty queue");
        job.seenEnds.forEach(seen -> assertEquals(seen, state, subject + " after it had ended"));
        job.deliveredPayloads.forEach(payload -> assertEquals(job.newestPayload, payload, subject + " after a run"));
        if (state.equals("canceled") || state.equals("unknown")) {
            assertTrue(job.possibleEnds.contains(state), subject + " without a request for that");
        }
        assertEquals(state.equals("unknown") ? 0 : 1, job.endMessages.size(), subject + " with " + job.endMessages);
        job.endMessages.forEach(message -> checkEndMessage(job, state, message));
    }

    private static void checkEndMessage(Job job, String state, Fields message) {
        boolean isOutcome = message.has("job-state");
        assertEquals(state, isOutcome ? message.get("job-state") : "dead", message::toString);
        assertEquals(job.newestPayload, message.get(isOutcome ? "field:payload" : "payload"), message::toString);
        if (state.equals("done")) {
            assertTrue(job.reportedResults.contains(message.get("job-result")), "no worker has reported " + message);
        }
        job.confirmedResults.forEach(result -> assertEquals(result, message.get("job-result"), message::toString));
    }
}
