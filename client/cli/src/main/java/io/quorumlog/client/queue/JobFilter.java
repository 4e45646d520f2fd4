package io.quorumlog.client.queue;

import io.quorumlog.client.streams.MessageId;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Says which jobs a search wants. */
public final class JobFilter {
    private static final int TRACE_ID_LENGTH = 32;

    public final Set<JobState> states;
    final @Nullable MessageId id;

    private final byte[] text;
    private final String literal;
    private final String asJson;

    /**
     * @param text a part of a value or of the last error, or a whole ID; empty for all jobs
     * @param id unless it is null, only this ID is read
     */
    public JobFilter(final Set<JobState> states, final byte[] text, final @Nullable MessageId id) {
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
        return new JobFilter(states.stream().filter(allowed::contains).collect(Collectors.toSet()), text, id);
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
        for (int at = 0; at < job.fields.size(); at += 2) {
            if (isSearched(job.fields.get(at)) && isIn(job.fields.get(at + 1))) {
                return true;
            }
        }
        return job.error != null && isIn(job.error);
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
