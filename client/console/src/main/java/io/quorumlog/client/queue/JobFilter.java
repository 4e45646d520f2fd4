package io.quorumlog.client.queue;

import io.quorumlog.client.streams.JobName;
import io.quorumlog.client.streams.MessageId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says which jobs a search wants. */
public final class JobFilter {
    private static final int TRACE_ID_LENGTH = 32;

    public final Set<JobState> states;
    final @Nullable MessageId id;

    /** Unless it is null, only this tracked job is looked up. */
    final byte @Nullable [] reference;

    /** Whether the text may also be in the error of an earlier attempt, which costs a request per job. */
    final boolean searchesHistory;

    private final byte[] text;
    private final String literal;
    private final String asJson;

    /**
     * @param text a part of a value, the last error or the result, or a whole ID; empty for all jobs
     * @param id unless it is null, only this ID is read
     */
    public JobFilter(final Set<JobState> states, final byte[] text, final @Nullable MessageId id) {
        this(states, text, id, null);
    }

    public JobFilter(
            final Set<JobState> states,
            final byte[] text,
            final @Nullable MessageId id,
            final byte @Nullable [] reference) {
        this(states, text, id, reference, false);
    }

    private JobFilter(
            final Set<JobState> states,
            final byte[] text,
            final @Nullable MessageId id,
            final byte @Nullable [] reference,
            final boolean searchesHistory) {
        this.searchesHistory = searchesHistory;
        this.reference = reference;
        this.states = states;
        this.text = text;
        this.id = id;
        literal = new String(text, StandardCharsets.ISO_8859_1);
        asJson = withJsonEscapes(new String(text, StandardCharsets.UTF_8));
    }

    /** Python and PHP escape all characters beyond ASCII when they write JSON. */
    private static String withJsonEscapes(final String text) {
        return text.chars()
                .mapToObj(unit -> unit < 0x80 ? Character.toString(unit) : "\\u%04x".formatted(unit))
                .collect(Collectors.joining());
    }

    /** The same filter, for those of its states that are among these. */
    public JobFilter within(final Set<JobState> allowed) {
        return new JobFilter(
                states.stream().filter(allowed::contains).collect(Collectors.toSet()),
                text,
                id,
                reference,
                searchesHistory);
    }

    /** The same filter, which also looks at the errors of earlier attempts. */
    public JobFilter withHistory() {
        return new JobFilter(states, text, id, reference, true);
    }

    public boolean namesOneJob() {
        return id != null || reference != null;
    }

    boolean selectsOnlyByState() {
        return text.length == 0 && !namesOneJob();
    }

    boolean allowsId(final Job job) {
        return id == null || id.equals(job.id);
    }

    boolean matches(final Job job) {
        if (!allowsId(job)) {
            return false;
        }
        if (text.length == 0 || isNamed(job.id) || isNamed(job.originalId)) {
            return true;
        }
        final JobName name = JobName.of(job.fields);
        if (name != null && Arrays.equals(name.id(), text)) {
            return true;
        }
        // The digits of a serial, which is the first field, would match by chance.
        for (int at = name == null ? 0 : 2; at < job.fields.size(); at += 2) {
            if (isSearched(job.fields.get(at)) && isIn(job.fields.get(at + 1))) {
                return true;
            }
        }
        return (job.error != null && isIn(job.error)) || (job.result != null && isIn(job.result));
    }

    boolean matches(final FailureRecord attempt) {
        return attempt.error() != null && isIn(attempt.error());
    }

    /** The digits in the libraries' own fields would match a customer's number by chance. */
    private boolean isSearched(final byte[] field) {
        return switch (new String(field, StandardCharsets.ISO_8859_1)) {
            case "job-at", "job-unset", "tracestate" -> false;
            case "traceparent" -> text.length >= TRACE_ID_LENGTH;
            default -> true;
        };
    }

    private boolean isNamed(final @Nullable MessageId candidate) {
        return candidate != null && literal.equals(candidate.toString());
    }

    private boolean isIn(final byte[] value) {
        final String bytes = new String(value, StandardCharsets.ISO_8859_1);
        return bytes.contains(literal) || bytes.contains(asJson);
    }
}
