package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.internal.testing.Entry;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A job that was sent to {@link TestJobs}. */
public final class RecordedJob {
    private final Entry entry;

    RecordedJob(final Entry entry) {
        this.entry = entry;
    }

    /** Returns the name of its queue. */
    public String queue() {
        return entry.queue();
    }

    /** Returns it as a handler would get it, for example for {@link JobType#payload}. */
    public Job job() {
        return entry.job();
    }

    /** Returns its fields as text, including those from middleware. */
    public Map<String, String> fields() {
        final Map<String, String> fields = new LinkedHashMap<>();
        entry.sent.fields().forEach((name, value) -> fields.put(name, new String(value, UTF_8)));
        return fields;
    }

    /** Returns its time, if it was sent with a time or a delay. */
    public Optional<Instant> dueAt() {
        return entry.dueAt();
    }

    /** Returns the key under which it was scheduled or submitted. */
    public Optional<String> key() {
        return entry.key();
    }

    /** Returns the rule of a recurring job, as {@link Rule#toString} does. */
    public Optional<String> rule() {
        return entry.rule();
    }

    /** Returns whether both stand for the same recorded job. */
    @Override
    public boolean equals(final Object other) {
        return other instanceof RecordedJob that && entry.equals(that.entry);
    }

    @Override
    public int hashCode() {
        return entry.hashCode();
    }

    @Override
    public String toString() {
        return "job of '" + queue() + "' with " + fields();
    }
}
