package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.NewJob.Mode;
import io.quorumlog.jobs.internal.values.RunningJob;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A tracked job for {@link JobQueue#submit} or {@link Outbox#submit}. Each method returns a changed copy. */
public final class Submission {

    final Map<String, ?> fields;

    @Nullable
    String key;

    @Nullable
    Duration delay;

    @Nullable
    Instant at;

    private @Nullable Until until;
    private boolean replaces;

    private Submission(final Map<String, ?> fields) {
        this.fields = fields;
    }

    /** Returns a job with these fields, which may come from {@link JobType#job}. */
    public static Submission of(final Map<String, ?> fields) {
        return new Submission(new LinkedHashMap<>(fields));
    }

    /** Sets the key that makes the job unique in its queue, of 1 to 1,024 bytes. By default, it is random. */
    public Submission key(final String uniqueKey) {
        return with(next -> next.key = JobReference.checkedKey(uniqueKey));
    }

    /**
     * Sets for how long an earlier job with this key makes this one a duplicate. By default, that is until it has ended, but its own
     * handler may submit the key with a delay or a time.
     */
    public Submission until(final Until mode) {
        return with(next -> next.until = Objects.requireNonNull(mode, "mode"));
    }

    /**
     * Gives the key's scheduled, ready or retrying job these fields and this time, or else adds a job. A replaced job keeps its ID and
     * restarts its attempts. It goes to the back of the queue, so it never runs while replacements come faster than it reaches a worker.
     */
    public Submission replace() {
        return with(next -> next.replaces = true);
    }

    /** Makes the job wait for this long, by the cluster's clock. */
    public Submission delay(final Duration duration) {
        return with(next -> next.delay = Objects.requireNonNull(duration, "duration"));
    }

    /** Makes the job wait for this time. */
    public Submission at(final Instant time) {
        return with(next -> next.at = Objects.requireNonNull(time, "time"));
    }

    private Submission with(final Consumer<Submission> change) {
        final Submission next = new Submission(fields);
        next.key = key;
        next.until = until;
        next.replaces = replaces;
        next.delay = delay;
        next.at = at;
        change.accept(next);
        return next;
    }

    /** Checks the options. The fields are those that the middleware has left. */
    NewJob toJob(final String queue, final Map<String, byte[]> encoded) {
        if (encoded.containsKey(Fields.REASON)) {
            throw new IllegalArgumentException("the field name " + Fields.REASON + " is reserved");
        }
        final String predecessor = predecessor(queue);
        final Mode mode = predecessor == null ? mode() : Mode.UNTIL_STARTED;
        return new NewJob(
                queue, encoded, time(), key == null ? UUID.randomUUID().toString() : key, mode, predecessor);
    }

    /** Without a time, a handler's own key stays a duplicate, or a handler that triggers its own submission would run forever. */
    private @Nullable String predecessor(final String queue) {
        if (key == null || until != null || replaces || (delay == null && at == null)) {
            return null;
        }
        return RunningJob.serial(queue, key).orElse(null);
    }

    private @Nullable String time() {
        if (delay == null) {
            return at == null ? null : Fields.time(at);
        }
        if (at != null) {
            throw new IllegalArgumentException("a submission takes either delay or at, but has both");
        }
        return Fields.millis(delay) == 0 ? null : Fields.time(delay);
    }

    private Mode mode() {
        if (!replaces) {
            return until == Until.STARTED ? Mode.UNTIL_STARTED : Mode.UNTIL_ENDED;
        }
        if (key == null) {
            throw new IllegalArgumentException("replace needs the key of the job to replace");
        }
        if (until == Until.ENDED) {
            throw new IllegalArgumentException("a running job can't be replaced, so replace excludes Until.ENDED");
        }
        return Mode.REPLACE;
    }

    /** Compares the fields and the options, so that a mock can verify a call. A {@code byte[]} is compared by its content. */
    @Override
    public boolean equals(final Object other) {
        return other instanceof Submission that && parts().equals(that.parts());
    }

    @Override
    public int hashCode() {
        return parts().hashCode();
    }

    @Override
    public String toString() {
        return "Submission" + parts();
    }

    private Map<String, @Nullable Object> parts() {
        final Map<String, Object> comparable = new LinkedHashMap<>(fields);
        comparable.replaceAll((name, value) -> value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value);
        final Map<String, @Nullable Object> parts = new LinkedHashMap<>();
        parts.put("fields", comparable);
        parts.put("key", key);
        parts.put("until", until);
        parts.put("replace", replaces);
        parts.put("delay", delay);
        parts.put("at", at);
        return parts;
    }
}
