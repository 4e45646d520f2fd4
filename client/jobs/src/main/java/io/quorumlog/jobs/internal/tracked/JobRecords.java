package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.Replies;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decodes the records of XJOBGET and XJOBLIST. */
public final class JobRecords {
    /** An outcome has this before the name of each of the job's own fields. */
    public static final String FIELD_PREFIX = "field:";

    /** A dead letter ends with four fields about its origin, which may follow a reason. */
    private static final int ORIGIN_WORDS = 8;

    private JobRecords() {}

    /** The reference that was asked for is null in a listing. */
    static JobRecord decode(final Reply reply, final @Nullable JobReference asked) {
        final Map<String, Reply> values = Replies.map(reply);
        final String state = Replies.text(values.get("state"));
        if (!values.containsKey("position")) {
            final JobRecord unknown = new JobRecord(Objects.requireNonNull(asked), JobState.UNKNOWN);
            unknown.isUntracked = state.equals(JobRecord.UNTRACKED);
            return unknown;
        }
        final Reply message = values.get("message");
        final Reply fields = message == null ? null : Replies.list(message).get(1);
        final String key = fields == null ? Objects.requireNonNull(asked).key() : text(Replies.map(fields), Fields.KEY);
        final JobRecord job = new JobRecord(reference(values, key), JobState.valueOf(state.toUpperCase(Locale.ROOT)));
        readValues(values, job);
        if (fields != null) {
            switch (job.state) {
                case DONE, CANCELED -> readOutcome(Replies.map(fields), job);
                case DEAD -> readDeadLetter(Replies.list(fields), job);
                default -> job.fields = Fields.decode(fields);
            }
            job.isRule = job.state == JobState.SCHEDULED
                    && Fields.isRule(Replies.text(Replies.map(fields).get(Fields.TIME)));
        }
        return job;
    }

    private static JobReference reference(final Map<String, Reply> values, final @Nullable String key) {
        return values.containsKey("serial")
                ? JobReference.ofId(text(values, "serial") + ":" + key)
                : JobReference.ofPosition(Replies.text(values.get("position")), key);
    }

    private static void readValues(final Map<String, Reply> values, final JobRecord job) {
        job.position = Replies.text(values.get("position"));
        job.attempts = count(values.get("attempts"));
        job.progress = text(values, "progress");
        job.lastProgress = text(values, "last-progress");
        job.maxAttempts = values.containsKey("max-attempts") ? count(values.get("max-attempts")) : null;
        job.startedAt = time(values, "started");
        job.worker = text(values, "worker");
        job.error = text(values, "error");
        job.submittedAt = time(values, "submitted");
        job.nextRun = time(values, "next-run");
        job.endedAt = time(values, "ended");
    }

    private static void readOutcome(final Map<String, Reply> outcome, final JobRecord job) {
        final Map<String, byte[]> fields = new LinkedHashMap<>();
        outcome.forEach((name, value) -> {
            final byte[] bytes = ((Reply.Bulk) value).bytes();
            if (name.startsWith(FIELD_PREFIX)) {
                fields.put(name.substring(FIELD_PREFIX.length()), bytes);
            } else if (name.equals(Fields.TYPE) || name.equals(Fields.KEY)) {
                fields.put(name, bytes);
            }
        });
        job.fields = fields;
        job.areFieldsDropped = outcome.containsKey("job-fields-dropped");
        job.attempts = count(outcome.get("job-attempts"));
        job.result = text(outcome, "job-result");
        job.isResultDropped = outcome.containsKey("job-result-dropped");
    }

    /** This goes by position, because the job may have fields with the same names. */
    private static void readDeadLetter(final List<Reply> words, final JobRecord job) {
        int end = words.size() - ORIGIN_WORDS;
        if (end > 2 && Replies.text(words.get(end - 2)).equals(Fields.REASON)) {
            job.error = Replies.text(words.get(end - 1));
            end -= 2;
        }
        job.fields = Fields.decode(new Reply.Array(words.subList(0, end)));
        job.attempts = count(words.get(words.size() - 1));
    }

    private static int count(final @Nullable Reply value) {
        try {
            return value == null ? 0 : (int) Math.min(Integer.MAX_VALUE, Long.parseLong(Replies.text(value)));
        } catch (NumberFormatException e) {
            // Any producer can add a message that looks like a dead letter, which must not end a listing.
            return 0;
        }
    }

    private static @Nullable String text(final Map<String, Reply> values, final String name) {
        return values.containsKey(name) ? Replies.text(values.get(name)) : null;
    }

    private static @Nullable Instant time(final Map<String, Reply> values, final String name) {
        return values.get(name) instanceof Reply.Number time ? Instant.ofEpochMilli(time.value()) : null;
    }
}
