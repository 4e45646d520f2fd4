package io.quorumlog.jobs.internal.testing;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.Overlap;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.MiddlewareChain;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.RunState;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A job in the memory of the test client. */
public final class Entry {
    private static final Pattern DELAY = Pattern.compile("\\+(\\d+)s(?:(\\d+)ms)?");

    final long number;

    /** 0 for a plain job. */
    final long serial;

    /** When it can run, which a recurring job never can. */
    final Instant readyAt;

    final RecordedHistory history;

    public final NewJob sent;

    /** The time that its message has, which stays when the job moves. */
    private final @Nullable Instant storedTime;

    Entry(final NewJob sent, final long number, final long serial, final Instant now) {
        this.sent = sent;
        this.number = number;
        this.serial = serial;
        readyAt = sent.time() == null ? now : parseTime(sent.time(), now);
        storedTime = dueAt().orElse(null);
        history = new RecordedHistory();
    }

    private Entry(final Entry original, final long number, final Instant now) {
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

    public String queue() {
        return sent.queue();
    }

    public Job job() {
        return job(1, MiddlewareChain.EMPTY);
    }

    public Job job(final int attempt, final MiddlewareChain middleware) {
        final Job job = new RunState(queue(), id(), storedFields(), () -> attempt, middleware).job;
        RunState.of(job).storedProgress = history::lastProgress;
        return job;
    }

    Map<String, byte[]> storedFields() {
        final Map<String, byte[]> stored = new LinkedHashMap<>(sent.fields());
        key().ifPresent(key -> stored.put(Fields.KEY, Fields.bytesOf(key)));
        if (storedTime != null) {
            stored.put(Fields.TIME, Fields.bytesOf(storedTime.toEpochMilli()));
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
    Entry moved(final long newNumber, final Instant now) {
        return new Entry(this, newNumber, now);
    }

    public Optional<Instant> dueAt() {
        return sent.time() == null || rule().isPresent() ? Optional.empty() : Optional.of(readyAt);
    }

    public Optional<String> key() {
        return Optional.ofNullable(sent.key());
    }

    public Optional<String> rule() {
        return Optional.ofNullable(sent.time()).filter(Fields::isRule).map(Fields::withoutOverlap);
    }

    boolean hasOverlap(final Overlap overlap) {
        return rule().map(rule -> Fields.withOverlap(rule, overlap).equals(sent.time()))
                .orElse(false);
    }

    boolean isScheduledAfter(final Instant time) {
        return rule().isPresent() || (sent.time() != null && readyAt.isAfter(time));
    }
}
