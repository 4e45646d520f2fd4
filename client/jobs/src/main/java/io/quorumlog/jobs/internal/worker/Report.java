package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.Fields;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a worker tells the cluster about a job.
 *
 * @param delayMs the wait before the next run, or null for the queue's backoff
 * @param completion only for a tracked job's success; it equals no other, so that each such job gets its own command
 * @param forAttempt only for a failure under a retry policy
 * @param details only with a reason
 */
public record Report(
        Kind kind,
        @Nullable Long delayMs,
        @Nullable String reason,
        @Nullable Completion completion,
        @Nullable ForAttempt forAttempt,
        @Nullable Details details) {
    /**
     * What a failure record has beside the reason.
     *
     * @param attempts the job's limit under this worker's retry policy
     */
    public record Details(String stack, int attempts) {}

    /** Applies a retry policy once the attempt is known. */
    interface ForAttempt {
        Report apply(int attempt, double random);
    }

    public enum Kind {
        /** The job is done. */
        COMPLETE,
        /** The attempt counts, and the job is retried if it has attempts left. */
        FAIL,
        /** The job runs again without using an attempt. */
        RELEASE,
        /** The job becomes a dead letter. */
        REJECT
    }

    static final Report COMPLETE = new Report(Kind.COMPLETE, null, null);
    static final Report FAIL = new Report(Kind.FAIL, null, null);
    static final Report RELEASE = new Report(Kind.RELEASE, null, null);

    Report(final Kind kind, final @Nullable Long delayMs, final @Nullable String reason) {
        this(kind, delayMs, reason, null, null, null);
    }

    static Report of(final Completion completion) {
        return new Report(Kind.COMPLETE, null, null, completion, null, null);
    }

    static Report rejection(final @Nullable String reason) {
        return new Report(Kind.REJECT, null, reason);
    }

    Report with(final @Nullable ForAttempt policy) {
        return new Report(kind, delayMs, reason, completion, policy, details);
    }

    Report withDetails(final @Nullable Details others) {
        return new Report(kind, delayMs, reason, completion, forAttempt, others);
    }

    boolean needsAttempt() {
        return forAttempt != null;
    }

    /** Applies the retry policy, if there is one. The random number from 0 to 1 chooses the jitter. */
    public Report at(final int attempt, final double random) {
        return forAttempt == null ? this : forAttempt.apply(attempt, random).withDetails(details);
    }

    public boolean isFinal(final int attempt, final int mostAttempts) {
        return kind == Kind.REJECT || (kind == Kind.FAIL && attempt >= mostAttempts);
    }

    /** Returns the size of its result, or of its reason and stack. */
    int bytes() {
        if (completion != null) {
            return completion.resultBytes();
        }
        final int stackBytes = details == null ? 0 : Fields.bytesOf(details.stack()).length;
        return reason == null ? 0 : Fields.bytesOf(reason).length + stackBytes;
    }

    List<Object> command(final QueueSetup.Policy policy, final String consumer, final List<String> ids) {
        if (completion != null) {
            return completion.command(policy, ids.get(0), policy.isLimited() ? consumer : null);
        }
        final List<Object> words = switch (kind) {
            case COMPLETE -> xack(policy, consumer);
            case FAIL -> xnack("FAIL", policy, consumer, ids.size());
            case RELEASE -> xnack("SILENT", policy, consumer, ids.size());
            case REJECT -> xnack("FATAL", policy, consumer, ids.size());
        };
        words.addAll(ids);
        return words;
    }

    private static List<Object> xack(final QueueSetup.Policy policy, final String consumer) {
        final List<Object> words = new ArrayList<>(List.of("XACK", policy.queue(), policy.group()));
        // Elsewhere, a late success should count, or a slow job would run until it is a dead letter.
        if (policy.isLimited()) {
            words.addAll(List.of("IFOWNER", consumer));
        }
        return words;
    }

    private List<Object> xnack(
            final String mode, final QueueSetup.Policy policy, final String consumer, final int count) {
        final List<Object> words = new ArrayList<>(List.of("XNACK", policy.queue(), policy.group(), mode));
        if (delayMs != null) {
            words.addAll(List.of("DELAY", delayMs));
        }
        if (reason != null) {
            words.addAll(List.of("REASON", reason));
        }
        if (details != null) {
            words.addAll(List.of("STACK", details.stack(), "ATTEMPTS", details.attempts()));
        }
        words.addAll(List.of("IFOWNER", consumer, "IDS", count));
        return words;
    }
}
