package io.quorumlog.sim;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.CommittedLog;
import io.quorumlog.sim.invariant.ObservedMember;
import io.quorumlog.state.Compaction;
import java.util.List;
import java.util.stream.LongStream;

/** The safety rules of runs with finite disks. Without a retention setting, only commands and compaction trim. */
final class DiskRules {
    private static final int FILES_PER_DISK = 32;

    private final Simulation simulation;
    private boolean mayCompact;
    /** The highest index of any TRIM command so far. */
    private long commandedBefore;

    DiskRules(final Simulation simulation) {
        this.simulation = simulation;
        mayCompact = simulation.plan().disks.compaction() != Compaction.OFF;
    }

    /** A client sends any form of TRIM, or a command that turns compaction on. */
    void onCommand(final String command) {
        if (command.contains("TRIM ")) {
            commandedBefore = Math.max(commandedBefore, Long.parseLong(command.replaceAll("\\D", "")));
        } else {
            mayCompact = true;
        }
    }

    /** Even without compaction, a leader extends a commanded trim over entries that no client can read. */
    void onTrimWritten(final ObservedMember leader, final long firstIndex) {
        for (long index = Math.max(commandedBefore, leader.baseIndex() + 1); index < firstIndex; index++) {
            final byte kind = leader.entry(index).kind();
            if (!mayCompact && (commandedBefore == 0 || kind == RecordKind.MESSAGE || kind == RecordKind.CLIENT)) {
                throw new BrokenInvariant("OffTrimsNothing", leader + " trims entry " + index + " without a command");
            }
        }
        if (mayCompact && commandedBefore == 0) {
            simulation.reached(Outcome.LOG_COMPACTED);
        }
    }

    /** Compaction carries a young entry only if writes are about to be refused. */
    void onRunWritten(final SimNode leader, final LogRecord run) {
        final long lastCarried = MessageEntry.ms(run);
        if (MessageEntry.sequence(run) > 0) {
            simulation.reached(Outcome.CARRIED_IN_PIECES);
        }
        if (lastCarried < leader.log().nextFirstIndex()) {
            simulation.reached(Outcome.CARRIED_AGAIN);
            return;
        }
        final boolean isRequested = simulation.plainTrims().isCarryingRequested(lastCarried);
        simulation.reached(isRequested ? Outcome.CARRIED_ON_REQUEST : Outcome.CARRIED_BY_COMPACTION);
        checkCarriedBytes(leader, lastCarried);
        final long ageMs = run.timestampMs()
                - simulation.invariants().member(leader.id()).entry(lastCarried).timestampMs();
        if (!isRequested
                && !simulation.mayLackSpace()
                && ageMs < simulation.writerPlan().limits().carryAfterMs()) {
            throw new BrokenInvariant(
                    "YoungEntriesStay",
                    "member " + leader.id() + " carries entry " + lastCarried + " after " + ageMs + " ms");
        }
    }

    /** A trim by size deletes all carried entries at once, so only one file's worth may be carried. */
    private void checkCarriedBytes(final SimNode leader, final long lastCarried) {
        if (!simulation.plan().disks.hasRetention()) {
            return;
        }
        final CommittedLog log = simulation.invariants().committed();
        final long bytes = LongStream.range(leader.log().plainTrimPoint(), Math.min(lastCarried, log.lastIndex()))
                .mapToObj(log::entry)
                .filter(entry -> entry.kind() == RecordKind.CLIENT)
                .mapToLong(entry -> LogRecord.HEADER_LENGTH + entry.payload().length)
                .sum();
        if (bytes
                > DiskPlan.MAX_DISK_BYTES / FILES_PER_DISK
                        + simulation.writerPlan().limits().runBytes()) {
            throw new BrokenInvariant(
                    "SizeLimitsCarrying",
                    "member " + leader.id() + " carries " + bytes + " bytes despite retention by size");
        }
    }

    /** A member has begun to use its reserve. */
    void onOutOfSpace(final boolean isMessage) {
        simulation.reached(Outcome.RESERVE_USED);
        simulation.stalls().onFault();
        // A learner's disk may be too small for the log that it joins.
        final List<Integer> voters =
                simulation.invariants().memberships().committed().voters();
        final List<Integer> full = voters.stream()
                .filter(id -> simulation.node(id).disk().room().isUsingReserve())
                .toList();
        if (isMessage && 2 * full.size() > voters.size()) {
            throw new BrokenInvariant("MajorityHasSpace", "the disks of members " + full + " are full");
        }
    }
}
