package io.quorumlog.jobs;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a worker tells the cluster about a job.
 *
 * @param delayMs the wait before the next run, or null for the queue's backoff
 * @param completion only for a tracked job's success; it equals no other, so that each such job gets its own command
 */
record Report(
        Kind kind,
        @Nullable Long delayMs,
        @Nullable String reason,
        @Nullable Completion completion) {
    enum Kind {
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
        this(kind, delayMs, reason, null);
    }

    static Report of(final Completion completion) {
        return new Report(Kind.COMPLETE, null, null, completion);
    }

    /** Returns the size of its result or reason. */
    int bytes() {
        if (completion != null) {
            return completion.resultBytes();
        }
        return reason == null ? 0 : Link.bytesOf(reason).length;
    }

    List<Object> command(final QueueSetup.Policy policy, final String consumer, final List<String> ids) {
        if (completion != null) {
            return completion.command(policy.group(), ids.get(0), policy.isLimited() ? consumer : null);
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
        words.addAll(List.of("IFOWNER", consumer, "IDS", count));
        return words;
    }
}
