package io.quorumlog.space;

import io.quorumlog.log.Retained;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Tells the operator whenever a retention setting does not do what it says. Allocates only when something changes. */
final class RetentionWarnings {
    /** A state must last this long to cause a warning, because after a start, members connect within moments. */
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long REPEAT_NS = TimeUnit.HOURS.toNanos(1);

    private final SpaceHost host;

    private final Retention retention;
    private final TrimmedFiles trimmedFiles;
    private long state = -1;
    private long dueNs = Long.MAX_VALUE;
    private long repeatNs;
    private List<String> logged = List.of();

    RetentionWarnings(
            final SpaceHost host, final Retention retention, final TrimmedFiles trimmedFiles, final long nowNs) {
        this.host = host;

        this.retention = retention;
        this.trimmedFiles = trimmedFiles;
        repeatNs = nowNs + REPEAT_NS;
    }

    void onIteration(final long nowNs) {
        long newState = host.settingsVersion();
        newState = 2 * newState + (retention.awaitedMember() != 0 ? 1 : 0);
        newState = 2 * newState + (isUnreachable() ? 1 : 0);
        newState = 2 * newState + (retention.isHeldByClock(nowNs) ? 1 : 0);
        newState = 2 * newState + (retention.isHeldByRuns() ? 1 : 0);
        newState = 2 * newState + (trimmedFiles.waitsForLaterFiles() ? 1 : 0);
        newState = 2 * newState + (trimmedFiles.waitsForStreams(nowNs) ? 1 : 0);
        if (newState != state) {
            state = newState;
            dueNs = Math.min(dueNs, nowNs + SETTLE_NS);
        }
        if (nowNs >= repeatNs) {
            repeatNs = nowNs + REPEAT_NS;
            logged = List.of();
            dueNs = nowNs;
        }
        if (nowNs >= dueNs) {
            dueNs = Long.MAX_VALUE;
            warn(nowNs);
        }
    }

    private boolean isUnreachable() {
        return retention.sizes().isUnreachable(host.ownRetention().freeBytes());
    }

    private void warn(final long nowNs) {
        final List<String> warnings = differences();
        final boolean isUnknown = host.unknownMember() != 0;
        if (isUnknown && retention.awaitedMember() != 0) {
            warnings.add("retention waits for the settings of member " + host.unknownMember()
                    + ", which this member has never received: start that member. It is ignored one hour after this"
                    + " member started, or when a disk is nearly full");
        } else if (isUnknown && host.mostGenerous().isLimited()) {
            warnings.add("retention ignores member " + host.unknownMember()
                    + ", whose settings this member has never received: an hour has passed, or a disk is nearly full");
        }
        if (retention.isHeldByClock(nowNs)) {
            warnings.add("the wall clock has jumped: retain-ms ignores the jump for one hour. Check the clock");
        }
        if (retention.isHeldByRuns()) {
            warnings.add(retention.holdAdvice());
        }
        if (trimmedFiles.waitsForLaterFiles()) {
            warnings.add("trimmed files stay on disk until later files are trimmed too. With a size limit, they are all"
                    + " deleted together before a disk fills");
        }
        if (trimmedFiles.waitsForStreams(nowNs)) {
            warnings.add(
                    "trimmed files have stayed on disk for a minute, because they hold live messages of streams."
                            + " Raise the retention limit, or use XTRIM, DEL or EXPIRE, which delete messages, including unfinished jobs");
        }
        warnings.stream().filter(text -> !logged.contains(text)).forEach(host::onWarning);
        if (isUnreachable()) {
            final long value = host.ownRetention().freeBytes();
            final long totalBytes = host.diskSpace().totalBytes();
            final String error = "retain-free-bytes=" + value + " can't be met, even without the log, on this disk of "
                    + totalBytes + " bytes: it deletes nothing"
                    + (value < totalBytes ? " until the disk is nearly full" : "") + ". Set a lower value";
            if (!logged.contains(error)) {
                host.onError(error);
            }
            warnings.add(error);
        }
        logged = warnings;
    }

    private List<String> differences() {
        final List<String> warnings = new ArrayList<>();
        addDifferences(warnings, "retain-bytes", Retained::bytes);
        addDifferences(warnings, "retain-ms", Retained::ms);
        addDifferences(warnings, "retain-free-bytes", Retained::freeBytes);
        return warnings;
    }

    private void addDifferences(
            final List<String> warnings, final String name, final ToLongFunction<Retained> setting) {
        final long own = setting.applyAsLong(host.ownRetention());
        host.allRetention().forEach((id, settings) -> {
            final long theirs = setting.applyAsLong(settings);
            if (theirs != own) {
                warnings.add("member " + id + " has " + name + "=" + theirs + ", but this member has " + own + ": "
                        + (theirs == 0 || own == 0
                                ? name + " deletes nothing while any member has it off"
                                : "the value that retains more applies")
                        + "; set the same value on all members");
            }
        });
    }
}
