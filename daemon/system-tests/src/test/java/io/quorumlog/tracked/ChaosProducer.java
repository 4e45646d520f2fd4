package io.quorumlog.tracked;

import static io.quorumlog.tracked.Replies.element;
import static io.quorumlog.tracked.Replies.jobRecord;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.tracked.Replies.Fields;
import io.quorumlog.tracked.Submission.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Submits, replaces, cancels and purges jobs. All producers compete for the same few keys. */
final class ChaosProducer implements AutoCloseable {
    static final int KEYS = 30;

    /** The default of IDMP-MAXSIZE. With a new name after so many submissions, the queue remembers all of them. */
    private static final int IDS_PER_NAME = 100;

    private static final int LONGEST_DELAY_MS = 200;

    private final RetryingClient client;
    private final String name;
    private final SplittableRandom random;
    private final JobHistory history;
    private final List<Submission> sent = new ArrayList<>();

    ChaosProducer(String servers, int number, SplittableRandom random, JobHistory history) {
        client = new RetryingClient(servers, number);
        name = "producer-" + number;
        this.random = random;
        this.history = history;
    }

    void step() {
        int key = random.nextInt(KEYS);
        Submission submission = submit("key-" + key, Mode.values()[key % Mode.values().length]);
        sent.add(submission);
        history.add(submission);
        switch (random.nextInt(10)) {
            case 0 -> cancel(submission.job());
            case 1 -> purge(submission.job());
            case 2 -> repeat(submission);
            case 3, 4 -> repeat(sent.get(random.nextInt(sent.size())));
            default -> {}
        }
    }

    /** The transaction reveals the state that the submission met, and records its order in the stream {@code order}. */
    private Submission submit(String key, Mode mode) {
        String payload = name + "/" + sent.size();
        String once = "IDMP " + name + "-" + sent.size() / IDS_PER_NAME + " " + payload;
        String at =
                random.nextInt(3) == 0 ? " AT " + (System.currentTimeMillis() + random.nextInt(LONGEST_DELAY_MS)) : "";
        String request = String.join(" ", "XJOBADD q", key, mode.option() + at, once, "FIELDS payload", payload);
        List<?> replies =
                client.transact("XJOBGET q key:" + key, request, "XADD order " + once + " * payload " + payload);
        Fields before = client.hasRepeated() ? null : jobRecord(replies.get(0));
        return new Submission(request, key, mode, payload, Replies.list(replies.get(1)), before);
    }

    private void repeat(Submission submission) {
        assertEquals(submission.reply(), client.call(submission.request()), "the repeat of " + submission);
    }

    private void cancel(String job) {
        Object reply = client.call("XJOBCANCEL q " + job + (random.nextBoolean() ? "" : " ready running"));
        recordRemoval(job, "canceled", element(reply, 0).equals(1L));
    }

    /** Removes a job with the commands for plain messages, which know nothing of its key. */
    private void purge(String job) {
        Fields found = jobRecord(client.call("XJOBGET q " + job));
        if (!Submission.UNFINISHED.contains(found.get("state"))) {
            return;
        }
        String position = found.get("position");
        // XACK refuses a job until it is taken from its worker.
        String release = "XNACK q workers FAIL RETRYCOUNT 0 IDS 1 " + position.substring(position.indexOf(':') + 1);
        boolean acknowledges = random.nextBoolean() && position.startsWith("queue:");
        String request = position.replace("scheduled:", "XDEL q:scheduled ")
                .replace("queue:", acknowledges ? "XACK q workers " : "XDEL q ");
        List<?> replies = client.transact("XJOBGET q " + job, acknowledges ? release : "EXISTS q", request);
        boolean wasStillThere =
                position.equals(jobRecord(replies.get(0)).values().get("position"));
        recordRemoval(job, "unknown", wasStillThere && replies.get(2).equals(1L));
    }

    private void recordRemoval(String job, String state, boolean isConfirmed) {
        if (isConfirmed || client.hasRepeated()) {
            history.addRemoval(job, state, isConfirmed);
        }
        if (isConfirmed) {
            assertEquals(state, jobRecord(client.call("XJOBGET q " + job)).get("state"), "the removed job " + job);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
