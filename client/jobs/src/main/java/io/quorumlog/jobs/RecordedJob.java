package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A job that was sent to {@link TestJobs}. */
public final class RecordedJob {
    private static final Pattern DELAY = Pattern.compile("\\+(\\d+)s(?:(\\d+)ms)?");

    final long number;

    /** 0 for a plain job. */
    final long serial;

    /** When it can run, which a recurring job never can. */
    final Instant readyAt;

    final RecordedHistory history;

    private final NewJob sent;

    /** The time that its message has, which stays when the job moves. */
    private final @Nullable Instant storedTime;

    RecordedJob(final NewJob sent, final long number, final long serial, final Instant now) {
        this.sent = sent;
        this.number = number;
        this.serial = serial;
        readyAt = sent.time() == null ? now : parseTime(sent.time(), now);
        storedTime = dueAt().orElse(null);
        history = new RecordedHistory();
    }

    private RecordedJob(final RecordedJob original, final long number, final Instant now) {
        sent = new NewJob(original.queue(), original.sent.fields(), null, original.sent.key(), original.sent.mode());
        this.number = number;
        serial = original.serial;
        readyAt = now;
        final boolean isRun = original.rule().isPresent();
        storedTime = isRun ? now : original.storedTime;
        history = isRun ? new RecordedHistory() : original.history;
    }

    private static Instant parseTime(final String time, final Instant now) {
        if (Fields.isRule(time)) {
            return Instant.MAX;
        }
        final Matcher delay = DELAY.matcher(time);
        if (delay.matches()) {
            final long millis = delay.group(2) == null ? 0 : Long.parseLong(delay.group(2));
            return now.plusSeconds(Long.parseLong(delay.group(1))).plusMillis(millis);
        }
        return time.equals("0") ? now : Instant.parse(time);
    }

    /** Returns the name of its queue. */
    public String queue() {
        return sent.queue();
    }

    /** Returns it as a handler would get it, for example for {@link JobType#payload}. */
    public Job job() {
        return job(1, MiddlewareChain.EMPTY);
    }

    Job job(final int attempt, final MiddlewareChain middleware) {
        final Job job = new Job(queue(), id(), storedFields(), () -> attempt, middleware);
        job.storedProgress = history::lastProgress;
        return job;
    }

    Map<String, byte[]> storedFields() {
        final Map<String, byte[]> stored = new LinkedHashMap<>(sent.fields());
        key().ifPresent(key -> stored.put(Fields.KEY, Link.bytesOf(key)));
        if (storedTime != null) {
            stored.put(Fields.TIME, Link.bytesOf(storedTime.toEpochMilli()));
        }
        return stored;
    }

    String id() {
        return isTracked() ? serial + ":" + sent.key() : messageId();
    }

    String messageId() {
        return "0-" + number;
    }

    boolean isTracked() {
        return sent.isTracked();
    }

    boolean hasTime() {
        return sent.time() != null;
    }

    /** Returns the same job as a new message that is due. For a rule, that is one of its runs. */
    RecordedJob moved(final long newNumber, final Instant now) {
        return new RecordedJob(this, newNumber, now);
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

    /** Returns the key under which it was scheduled or submitted. */
    public Optional<String> key() {
        return Optional.ofNullable(sent.key());
    }

    /** Returns the rule of a recurring job, as {@link Rule#toString} does. */
    public Optional<String> rule() {
        return Optional.ofNullable(sent.time()).filter(Fields::isRule).map(Overlap::withoutSuffix);
    }

    boolean hasOverlap(final Overlap overlap) {
        return rule().map(rule -> (rule + overlap.suffix).equals(sent.time())).orElse(false);
    }

    boolean isScheduledAfter(final Instant time) {
        return rule().isPresent() || (sent.time() != null && readyAt.isAfter(time));
    }

    @Override
    public String toString() {
        return "job of '" + queue() + "' with " + fields();
    }
}
