package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.json.JsonSpaces;
import io.quorumlog.client.queue.FailureRecord;
import io.quorumlog.client.streams.DeadLetter;
import io.quorumlog.client.streams.FailedAttempt;
import io.quorumlog.client.streams.FailureGroup;
import io.quorumlog.client.streams.GroupActivity;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.PendingJob;
import io.quorumlog.client.streams.TrackedJobs;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes names and messages for the page. */
@NullMarked
final class StreamJson {
    private static final int MAX_FIELDS = 256;
    private static final int BYTES_PER_MESSAGE = 64 * 1024;
    private static final int MIN_BYTES_PER_WORD = 256;
    private static final int MAX_REASON_BYTES = 1024;
    private static final int MAX_REASONS = 10;

    interface Element<T> {
        void write(T item) throws IOException;
    }

    private StreamJson() {}

    static <T> void objects(JsonGenerator json, String key, List<T> items, Element<T> element) throws IOException {
        json.writeArrayFieldStart(key);
        for (T item : items) {
            json.writeStartObject();
            element.write(item);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    static void name(JsonGenerator json, String key, byte[] name) throws IOException {
        json.writeFieldName(key);
        head(json, name, name.length);
    }

    /** Cuts it like a message. */
    static void value(final JsonGenerator json, final String key, final byte[] value) throws IOException {
        json.writeFieldName(key);
        head(json, value, BYTES_PER_MESSAGE);
    }

    static void tracking(final JsonGenerator json, final @Nullable TrackedJobs jobs) throws IOException {
        if (jobs != null) {
            json.writeObjectFieldStart("tracking");
            name(json, "outcomes", jobs.settings.outcomes());
            json.writeNumberField("keepMs", jobs.settings.keepMs());
            json.writeEndObject();
        }
    }

    /** Names the queue whose outcomes the stream holds, if there is one. */
    static void outcomesOf(final JsonGenerator json, final byte[] stream, final StreamSurvey.Result all)
            throws IOException {
        for (final StreamSurvey.Row queue : all.streams()) {
            if (queue.jobs != null && Arrays.equals(queue.jobs.outcomes(), stream)) {
                json.writeObjectFieldStart("outcomesOf");
                name(json, "stream", queue.name);
                name(json, "name", queue.jobs.group());
                json.writeEndObject();
                return;
            }
        }
    }

    /** Leaves out a null value, and cuts a long one. */
    static void shortText(JsonGenerator json, String key, byte @Nullable [] text) throws IOException {
        if (text != null) {
            json.writeFieldName(key);
            head(json, text, MAX_REASON_BYTES);
        }
    }

    /** Writes the text that the page offers if a search finds nothing. */
    static void compactText(final JsonGenerator json, final String searched) throws IOException {
        final String compact = JsonSpaces.remove(searched).orElse(null);
        if (compact != null) {
            json.writeStringField("compactText", compact);
        }
    }

    static void pending(JsonGenerator json, PendingJob job) throws IOException {
        final GroupReader.Pending pending = job.pending();
        json.writeStringField("id", pending.id().toString());
        name(json, "consumer", pending.consumer());
        json.writeNumberField("idleMs", pending.idleMs());
        json.writeNumberField("deliveries", pending.deliveries());
        json.writeStringField("state", job.state());
        json.writeNumberField("nextAttemptMs", job.nextAttemptMs());
    }

    static void attempt(final JsonGenerator json, final FailureRecord failure) throws IOException {
        json.writeNumberField("attempt", failure.attempt());
        json.writeNumberField("maxAttempts", failure.maxAttempts());
        name(json, "worker", failure.worker());
        json.writeNumberField("endedMs", failure.endedMs());
        if (failure.durationMs().isPresent()) {
            json.writeNumberField("durationMs", failure.durationMs().getAsLong());
        }
        json.writeBooleanField("hasTimedOut", failure.hasTimedOut());
        shortText(json, "error", failure.error());
        if (failure.stack() != null) {
            value(json, "stack", failure.stack());
        }
    }

    /** What only the leader knows about a group. */
    static void outcomes(JsonGenerator json, GroupReader reader, byte[] group) throws IOException {
        final GroupActivity activity = reader.activity(group);
        json.writeObjectFieldStart("activity");
        json.writeNumberField("at", System.currentTimeMillis());
        json.writeNumberField("since", activity.sinceMs());
        json.writeNumberField("added", activity.added());
        json.writeNumberField("finished", activity.finished());
        json.writeNumberField("failed", activity.failed());
        json.writeEndObject();
        final List<FailureGroup> reasons = reader.failureGroups(group, MAX_REASONS);
        // The cluster chooses the reasons by their number, so cutting a longer list could lose a rare one.
        json.writeBooleanField(
                "hasMoreFailures",
                reasons.size() == MAX_REASONS
                        && reader.failureGroups(group, MAX_REASONS + 1).size() > MAX_REASONS);
        objects(json, "failures", reasons, equal -> {
            final FailedAttempt failure = equal.latest();
            json.writeNumberField("count", equal.count());
            json.writeStringField("id", failure.id().toString());
            json.writeNumberField("atMs", failure.timeMs());
            json.writeNumberField("attempt", failure.attempt());
            name(json, "reason", failure.reason());
        });
    }

    static void message(JsonGenerator json, Message message, StreamRights rights) throws IOException {
        List<byte[]> fields = message.fields();
        json.writeStringField("id", message.id().toString());
        final DeadLetter letter = DeadLetter.of(message);
        if (letter != null) {
            json.writeObjectFieldStart("origin");
            json.writeFieldName("stream");
            head(json, letter.stream(), MIN_BYTES_PER_WORD);
            json.writeFieldName("group");
            head(json, letter.group(), MIN_BYTES_PER_WORD);
            rights.write(json, "rights", letter.stream());
            shortText(json, "reason", letter.reason());
            json.writeEndObject();
        }
        json.writeNumberField("moreFields", Math.max(0, fields.size() / 2 - MAX_FIELDS));
        json.writeArrayFieldStart("fields");
        int room = BYTES_PER_MESSAGE;
        for (byte[] word : fields.subList(0, Math.min(fields.size(), 2 * MAX_FIELDS))) {
            head(json, word, Math.max(MIN_BYTES_PER_WORD, room));
            room -= word.length;
        }
        json.writeEndArray();
    }

    private static void head(JsonGenerator json, byte[] bytes, int most) throws IOException {
        json.writeStartObject();
        json.writeNumberField("bytes", bytes.length);
        json.writeBinaryField("payload", Arrays.copyOf(bytes, Math.min(bytes.length, most)));
        json.writeEndObject();
    }
}
