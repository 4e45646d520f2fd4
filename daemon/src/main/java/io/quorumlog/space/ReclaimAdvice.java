package io.quorumlog.space;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.state.Compaction;
import io.quorumlog.stream.cleaner.LogSamples;

/**
 * Tells users how to get disk space back. Each command that it names either keeps all messages and plain entries, or comes
 * with what it deletes.
 */
final class ReclaimAdvice {
    private final ReplicaLog log;
    private final LogSamples samples;
    private final CleaningPolicy cleaning;
    private final Retention retention;
    private final MemberCapacity capacity;
    private final DiskWait disk;

    // The last command, which is used while the next one waits for the disk.
    private String knownCommand = "";
    private boolean deletesPlain;

    ReclaimAdvice(
            final ReplicaLog log,
            final LogSamples samples,
            final CleaningPolicy cleaning,
            final Retention retention,
            final MemberCapacity capacity) {
        this.log = log;
        this.samples = samples;
        this.cleaning = cleaning;
        this.retention = retention;
        this.capacity = capacity;
        disk = new DiskWait(log.reader().reads());
    }

    /** Whether the log has garbage that only a command can release. */
    boolean isSpaceHeld() {
        return needsForcedCleaning()
                || (worthwhileEnd() > 0
                        && (samples.garbageBytes() >= capacity.fileBytes() || cleaning.endForFullFollower() > 0)
                        && !command().isEmpty());
    }

    /** The command for {@code reclaim_with}. A bare command can't say what it deletes, so this one deletes no live data. */
    String harmlessCommand() {
        final String command = isSpaceHeld() ? command() : "";
        return deletesPlain ? "" : command;
    }

    /** The advice for a write that lacks this many bytes. */
    String forRefusal(final long lackedBytes) {
        final String release = forGarbage();
        if (isSpaceHeld() && !needsForcedCleaning()) {
            return release;
        }
        final boolean hasPlain = log.lastClientIndex() >= Math.max(1, log.nextPlainTrimPoint());
        if (!capacity.hasStreams() || (hasPlain && samples.messageBytes() + samples.garbageBytes() < log.bytes() / 2)) {
            return forPlainEntries(lackedBytes);
        }
        return "free some space, or delete what you no longer need: "
                + (hasPlain ? "TRIM deletes the plain entries below an index, and " : "")
                + "XTRIM and DEL delete messages, including unfinished jobs"
                + (release.isEmpty() ? "" : ". Then " + release);
    }

    /**
     * Names the lowest index that frees enough, because a TRIM deletes plain entries for good. An index in the log's files deletes all
     * carried entries, so none is named if fewer of those would do.
     */
    private String forPlainEntries(final long lackedBytes) {
        if (retention.isHeldByRuns()) {
            return retention.holdAdvice();
        }
        final long wantedBytes = lackedBytes + capacity.fileBytes();
        final long end = log.trimming().firstIndexWithin(log.bytes() - wantedBytes);
        final long freedBytes = log.offsets().near(end) - log.offsets().start();
        final boolean helps = end > log.nextFirstIndex() && freedBytes >= lackedBytes;
        final String trim = samples.carriedBytes() > wantedBytes
                ? ", or delete the oldest plain entries with TRIM"
                : helps ? ", or " + describe("TRIM " + end, true) : "";
        return "free some space" + trim
                + ". To have the oldest plain entries deleted in time, set or lower retain-bytes or retain-ms";
    }

    /** The advice to send the {@link #command}; empty if no command is needed. */
    String forGarbage() {
        final String command = command();
        return command.isEmpty() ? "" : describe(command, deletesPlain);
    }

    private static String describe(final String command, final boolean deletesPlainEntries) {
        return "send " + command + " to release the space; that "
                + (deletesPlainEntries
                        ? "deletes the plain entries below that index, and "
                        : "keeps all messages and plain entries, but ")
                + "shortens the history of READ ... ALL";
    }

    /** The command that would release the garbage; empty if none is needed. */
    String command() {
        disk.run(this::findCommand);
        return knownCommand;
    }

    private void findCommand() {
        final long worthwhile = worthwhileEnd();
        final long end = worthwhile > 0 ? worthwhile : log.commitWatermark() + 1;
        final boolean isBlocked = cleaning.carryBarrier() < end;
        final boolean isOff = log.compaction() == Compaction.OFF;
        if (isBlocked) {
            knownCommand = "TRIM " + (needsForcedCleaning() || isOff ? end : log.lastClientIndexAtMost(end - 1) + 1);
        } else if (needsForcedCleaning()) {
            knownCommand = "TRIM " + end + " KEEP";
        } else {
            knownCommand = isOff ? "COMPACTION auto" : "";
        }
        deletesPlain = isBlocked;
    }

    /** The index beyond the trim point up to which cleaning would be worthwhile; 0 if there is none. */
    private long worthwhileEnd() {
        final long best = Math.max(cleaning.bestEnd(Long.MAX_VALUE, true), cleaning.endForFullFollower());
        // A sample can be an uncommitted entry, which would look like a plain entry that can't be carried.
        final long end = Math.min(best, log.commitWatermark() + 1);
        return end > log.nextFirstIndex() ? end : 0;
    }

    /** Whether only copying a log that is mostly live would let writes resume. Only a TRIM forces that. */
    private boolean needsForcedCleaning() {
        final long room = capacity.room(DiskUse.MESSAGES);
        return room < 0
                && cleaning.couldFree(capacity.fileBytes() - room)
                && cleaning.bestEnd(Long.MAX_VALUE, true) == 0;
    }
}
