package io.quorumlog.stream;

import io.quorumlog.status.GroupLags;
import io.quorumlog.stream.index.StreamId;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;

/** Tells the operator why a schedule does not do what its producers expect. Each kind has a rate limit per stream. */
public final class ScheduleWarnings {
    private static final long MINUTE_NS = TimeUnit.MINUTES.toNanos(1);

    private final Streams streams;
    private final WarningLimit unreadable = new WarningLimit(MINUTE_NS);
    private final WarningLimit late = new WarningLimit(MINUTE_NS);
    private final WarningLimit keyless = new WarningLimit(MINUTE_NS);
    private final WarningLimit keysCleared = new WarningLimit(MINUTE_NS);
    private final WarningLimit distant = new WarningLimit(MINUTE_NS);
    private final WarningLimit maxAge = new WarningLimit(MINUTE_NS);
    /** A library repeats its option in every XADD. */
    private final WarningLimit trim = new WarningLimit(10 * MINUTE_NS);

    private Consumer<String> log = text -> {};
    private long nowNs;

    public ScheduleWarnings(final Streams streams) {
        this.streams = streams;
    }

    public void logTo(final Consumer<String> warnings) {
        log = warnings;
    }

    public void time(final long iterationNs) {
        nowNs = iterationNs;
    }

    // All of these are about the selected stream.

    public void onUnreadable(final StreamId id, final UnsafeBuffer field, final String fault) {
        if (allows(unreadable)) {
            log.accept("scheduled message " + id + " of " + stream() + " stays there, because its field '"
                    + GroupLags.text(field.byteArray(), field.capacity()) + "' " + fault
                    + ". If SCHEDULE names the wrong field, set the right one. Otherwise, add the message again with a valid time, and"
                    + " XDEL this one");
        }
    }

    public void onKeyless(final StreamId id, final String cause) {
        if (allows(keyless)) {
            log.accept("message " + id + " of " + stream() + " stays scheduled without a key, because " + cause
                    + ". XADD does not replace it, and only XDEL cancels it");
        }
    }

    void onKeysCleared() {
        if (allows(keysCleared)) {
            log.accept(
                    "SCHEDULE or REPLACEBY of " + stream()
                            + " has changed, so its keys are read again once both are set, and its recurring messages start from then");
        }
    }

    public void onDistantTime(final long timeMs) {
        if (allows(distant)) {
            log.accept("a message of " + stream() + " is scheduled for "
                    + (timeMs == 0 ? "a time before 2002" : Instant.ofEpochMilli(timeMs))
                    + ". If the producer meant a delay, it must send a plus sign and a unit, such as +14d");
        }
    }

    public void onLate(final String reason) {
        if (allows(late)) {
            log.accept("scheduled messages of " + stream() + " are late: " + reason);
        }
    }

    /** MAXAGE is not stored. {@code wasSet} says whether it was in effect until now. */
    public void onMaxAge(final boolean wasSet) {
        if (allows(maxAge) || wasSet) {
            log.accept(
                    "MAXAGE of " + stream() + " is " + (wasSet ? "removed" : "ignored")
                            + ", because it would delete scheduled messages before they are due. Set it on the target of SCHEDULE instead");
        }
    }

    public void onTrimOption() {
        if (allows(trim)) {
            log.accept(
                    "XADD ignores MAXLEN and MINID on " + stream()
                            + ", because they would delete scheduled messages before they are due. To cancel messages, use XDEL or XTRIM");
        }
    }

    private boolean allows(final WarningLimit limit) {
        return limit.allows(streams.row().number, nowNs);
    }

    private String stream() {
        return "stream '" + GroupLags.text(streams.row().name(), streams.row().nameLength()) + "'";
    }
}
