package io.quorumlog.client.web;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.queue.Job;
import io.quorumlog.client.queue.JobFilter;
import io.quorumlog.client.queue.JobHistory;
import io.quorumlog.client.queue.JobSearch;
import io.quorumlog.client.queue.JobState;
import io.quorumlog.client.queue.QueueReader;
import io.quorumlog.client.streams.JobName;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers one request for a queue's jobs: a page of one state, or the first few of each. */
@NullMarked
final class JobListing {
    private static final int JOBS_PER_STATE = 5;

    private final QuorumLogClient client;
    private final StreamRights rights;
    private final byte[] stream;
    private final byte[] group;
    private final JobFilter filter;
    private final String text;
    private final boolean hasState;
    private final boolean triesLookup;
    /** The message whose failure the page has listed, or whose ID is the text. Its records can outlive it. */
    private final @Nullable MessageId failed;

    private final long offset;
    private final long end;
    private final Map<JobState, Long> counts = new EnumMap<>(JobState.class);
    private final Set<String> uncovered = new TreeSet<>();

    JobListing(final Request request, final QuorumLogClient client) throws Refusal {
        this.client = client;
        rights = new StreamRights(client);
        stream = request.name("stream");
        group = request.name("group");
        filter = filter(request);
        text = request.text("text");
        hasState = request.has("state");
        triesLookup = request.has("lookup");
        failed = request.has("failed") ? request.id("failed") : text.contains("-") ? MessageId.parse(text) : null;
        offset = request.number("skip", 0, Integer.MAX_VALUE, 0);
        end = offset + (hasState ? StreamPages.LENGTH : JOBS_PER_STATE);
    }

    static JobFilter filter(final Request request) throws Refusal {
        final Set<JobState> states = request.has("state") ? Set.of(state(request)) : EnumSet.allOf(JobState.class);
        final JobFilter filter = new JobFilter(states, request.text("text").getBytes(StandardCharsets.UTF_8), null);
        return request.has("failed") ? filter.withHistory() : filter;
    }

    static JobState state(final Request request) throws Refusal {
        return JobState.parse(request.text("state"))
                .orElseThrow(() -> new Refusal(400, "state=: must be the state of a job"));
    }

    JsonText.Fields run(final ProgressAnswer answer, final StreamSurvey survey) {
        final QueueReader queue = new QueueReader(client, stream, group);
        if (triesLookup && queue.isTracked() && lookUp(queue, answer)) {
            return json -> {
                json.writeBooleanField("isLookup", true);
                json.writeStringField("uncovered", String.join("; ", uncovered));
            };
        }
        if (!text.isEmpty()) {
            final JobSearch search = new JobSearch(queue, filter, job -> add(queue, job, answer));
            answer.line(json -> writeProgress(json, search));
            final boolean isComplete = search.run(() -> answer.report(json -> writeProgress(json, search)));
            if (isComplete && counts.isEmpty() && failed != null && !hasState) {
                new JobHistory(queue).endedJob(failed).ifPresent(job -> add(queue, job, answer));
            }
            uncovered.addAll(search.uncovered());
        } else {
            final List<byte[]> schedules = survey.advance().schedulesOf(stream);
            for (final JobState state : filter.states) {
                if (hasState || (state != JobState.ENDED && !state.isOutcome())) {
                    list(queue, state, schedules, answer);
                }
            }
        }
        final String retention = queue.retention();
        return json -> {
            writeCounts(json);
            json.writeStringField("uncovered", String.join("; ", uncovered));
            json.writeStringField("retention", retention);
            StreamJson.compactText(json, text);
        };
    }

    /** Returns whether the text is the ID or the key of a tracked job. */
    private boolean lookUp(final QueueReader queue, final ProgressAnswer answer) {
        final byte[] typed = text.getBytes(StandardCharsets.UTF_8);
        return (JobName.parse(typed) != null && find(queue, typed, answer))
                || (JobName.isKey(typed) && find(queue, JobName.latestOf(typed), answer));
    }

    private boolean find(final QueueReader queue, final byte[] reference, final ProgressAnswer answer) {
        final JobFilter one = new JobFilter(filter.states, new byte[0], null, reference);
        final JobSearch search = new JobSearch(queue, one, job -> add(queue, job, answer));
        search.run(() -> true);
        if (counts.isEmpty()) {
            return false;
        }
        uncovered.addAll(search.uncovered());
        return true;
    }

    /** The page polls this, so it reads only until it knows that a further page exists. */
    private void list(
            final QueueReader queue, final JobState state, final List<byte[]> schedules, final ProgressAnswer answer) {
        final JobSearch search = new JobSearch(queue, filter.within(Set.of(state)), job -> add(queue, job, answer));
        search.useSchedules(schedules);
        if (search.run(
                () -> counts.getOrDefault(state, 0L) <= end && answer.report(json -> writeProgress(json, search)))) {
            uncovered.addAll(search.uncovered());
        }
    }

    private void add(final QueueReader queue, final Job job, final ProgressAnswer answer) {
        final long count = counts.merge(job.state, 1L, Long::sum);
        if (count > offset && count <= end) {
            new JobHistory(queue).addTimeout(job);
            answer.line(json -> {
                writeCounts(json);
                json.writeObjectFieldStart("job");
                write(json, job, queue.hasDeadWorker(job));
                json.writeEndObject();
            });
        }
    }

    private void writeProgress(final JsonGenerator json, final JobSearch search) throws IOException {
        writeCounts(json);
        json.writeNumberField("examined", search.examined());
        json.writeStringField("uncovered", String.join("; ", search.uncovered()));
    }

    private void writeCounts(final JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("counts");
        for (final Map.Entry<JobState, Long> count : counts.entrySet()) {
            json.writeNumberField(count.getKey().text(), count.getValue());
        }
        json.writeEndObject();
    }

    private void write(final JsonGenerator json, final Job job, final boolean hasDeadWorker) throws IOException {
        StreamJson.message(json, new Message(job.id, job.fields), rights);
        json.writeStringField("state", job.state.text());
        StreamJson.name(json, "stream", job.stream);
        rights.write(json, "rights", job.stream);
        StreamJson.shortText(json, "type", job.type());
        StreamJson.shortText(json, "worker", job.worker);
        StreamJson.shortText(json, "error", job.error);
        json.writeStringField("rule", job.rule);
        json.writeNumberField("attempts", job.attempts);
        json.writeNumberField("maxAttempts", job.maxAttempts);
        json.writeNumberField("addedMs", job.addedMs());
        json.writeNumberField("failedMs", job.failedMs);
        json.writeNumberField("dueMs", job.dueMs);
        json.writeNumberField("runningMs", job.runningMs);
        json.writeBooleanField("isRunningTimeExact", job.isRunningTimeExact);
        json.writeBooleanField("hasTimedOut", job.hasTimedOut());
        json.writeBooleanField("hasDeadWorker", hasDeadWorker);
        if (job.originalId != null) {
            json.writeStringField("originalId", job.originalId.toString());
        }
        if (job.name != null) {
            writeTracking(json, job, job.name);
        }
        if (job.pending != null) {
            json.writeObjectFieldStart("pending");
            json.writeStringField("state", job.pending.state());
            json.writeNumberField("idleMs", job.pending.pending().idleMs());
            json.writeStringField(
                    "deliveries", Long.toString(job.pending.pending().deliveries()));
            json.writeEndObject();
        }
    }

    private static void writeTracking(final JsonGenerator json, final Job job, final JobName name) throws IOException {
        json.writeObjectFieldStart("tracked");
        json.writeStringField("serial", Long.toString(name.serial()));
        StreamJson.name(json, "key", name.key());
        StreamJson.shortText(json, "progress", job.progress);
        if (job.result != null) {
            StreamJson.value(json, "result", job.result);
        }
        json.writeNumberField("endedMs", job.endedMs);
        json.writeNumberField("droppedResultBytes", job.droppedResultBytes);
        json.writeNumberField("droppedFieldBytes", job.droppedFieldBytes);
        json.writeEndObject();
    }
}
