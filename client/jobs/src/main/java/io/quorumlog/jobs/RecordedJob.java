package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A job that was sent to {@link TestJobs}. */
public final class RecordedJob {
    private static final Pattern DELAY = Pattern.compile("\\+(\\d+)s(?:(\\d+)ms)?");

    final long number;

    /** When it can run, which a recurring job never can. */
    final Instant readyAt;

    private final NewJob sent;

    RecordedJob(final NewJob sent, final long number, final Instant now) {
        this.sent = sent;
        this.number = number;
        readyAt = sent.time() == null ? now : parseTime(sent.time(), now);
    }

    private static Instant parseTime(final String time, final Instant now) {
        if (isRule(time)) {
            return Instant.MAX;
        }
        final Matcher delay = DELAY.matcher(time);
        if (delay.matches()) {
            final long millis = delay.group(2) == null ? 0 : Long.parseLong(delay.group(2));
            return now.plusSeconds(Long.parseLong(delay.group(1))).plusMillis(millis);
        }
        return time.equals("0") ? now : Instant.parse(time);
    }

    private static boolean isRule(final String time) {
        return time.startsWith("cron ") || time.startsWith("every ");
    }

    /** Returns the name of its queue. */
    public String queue() {
        return sent.queue();
    }

    /** Returns it as a handler would get it, for example for {@link JobType#payload}. */
    public Job job() {
        return job(MiddlewareChain.EMPTY);
    }

    Job job(final MiddlewareChain middleware) {
        final Map<String, byte[]> stored = new LinkedHashMap<>(sent.fields());
        key().ifPresent(key -> stored.put(Fields.KEY, Link.bytesOf(key)));
        dueAt().ifPresent(time -> stored.put(Fields.TIME, Link.bytesOf(time.toEpochMilli())));
        return new Job(queue(), id(), stored, () -> 1, middleware);
    }

    String id() {
        return "0-" + number;
    }

    /** Returns its fields as text, including those from middleware. */
    public Map<String, String> fields() {
        final Map<String, String> fields = new LinkedHashMap<>();
        sent.fields().forEach((name, value) -> fields.put(name, new String(value, UTF_8)));
        return fields;
    }

    /** Returns its time, if it was sent with a time or a delay. */
    public Optional<Instant> dueAt() {
        return sent.time() == null || rule().isPresent() ? Optional.empty() : Optional.of(readyAt);
    }

    /** Returns the key under which it was scheduled. */
    public Optional<String> key() {
        return Optional.ofNullable(sent.key());
    }

    /** Returns the rule of a recurring job, as {@link Rule#toString} does. */
    public Optional<String> rule() {
        return Optional.ofNullable(sent.time()).filter(RecordedJob::isRule);
    }

    boolean isScheduledAfter(final Instant time) {
        return rule().isPresent() || (sent.time() != null && readyAt.isAfter(time));
    }

    @Override
    public String toString() {
        return "job of '" + queue() + "' with " + fields();
    }
}
