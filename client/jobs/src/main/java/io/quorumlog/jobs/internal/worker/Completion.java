package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.RunState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports one job's success, with as much of its result as the cluster takes. One thread uses it at a time. */
public final class Completion {
    private static final int MAX_RESULT_BYTES = 64 * 1024;

    private final Job job;
    private final byte @Nullable [] result;
    private final boolean isTracked;
    private boolean isDropped;

    public Completion(final Job job) {
        this.job = job;
        isTracked = RunState.of(job).isTracked();
        result = isTracked ? job.result().map(Fields::bytesOf).orElse(null) : null;
        if (resultBytes() > MAX_RESULT_BYTES) {
            drop("it has " + resultBytes() + " bytes, and the limit is 64 KiB; store large results elsewhere");
        }
    }

    int resultBytes() {
        return result == null || isDropped ? 0 : result.length;
    }

    public boolean isDropped() {
        return isDropped;
    }

    /** The owner is null if a late success should count. */
    List<Object> command(final QueueSetup.Policy policy, final String messageId, final @Nullable String owner) {
        final List<Object> words =
                new ArrayList<>(List.of(isTracked ? "XJOBDONE" : "XACK", policy.queue(), policy.group()));
        final List<Object> ownerCheck = owner == null ? List.of() : List.of("IFOWNER", owner);
        if (!isTracked) {
            words.addAll(ownerCheck);
            words.add(messageId);
            return words;
        }
        words.add(messageId);
        words.addAll(ownerCheck);
        if (result != null) {
            words.addAll(isDropped ? List.of("DROPPED", result.length) : List.of("RESULT", result));
        }
        return words;
    }

    /** Returns whether the command has changed, so that a repeat may avoid this error. Failing would repeat finished work. */
    boolean adaptTo(final JobsException error) {
        if (resultBytes() == 0 || error.kind() != JobsException.Kind.OTHER || Errors.hasCode(error, "CONFLICT")) {
            return false;
        }
        drop(String.valueOf(error.getMessage()));
        return true;
    }

    private void drop(final String reason) {
        isDropped = true;
        Log.warn("the result of " + job + " is dropped: " + reason);
    }
}
