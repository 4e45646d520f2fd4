package io.quorumlog.sim;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.CommittedLog;
import io.quorumlog.sim.invariant.ObservedMembership;
import io.quorumlog.table.ReplicatedTable;

/** Looks at one member: tells the invariants what it writes, is and commits, and counts what comes of it. */
final class MemberWatch {
    private static final int LAGGARD_ENTRIES = 30;
    private static final int NOT_LAGGING = -1;

    private final Simulation simulation;
    private final int member;
    private RoleKind role = RoleKind.FOLLOWER;
    private long laggardUntilIndex = NOT_LAGGING;
    private boolean wiped;
    private boolean hasLostEntries;
    private boolean copied;
    private long membershipIndex;
    private long copyIndex;
    /** Of the entry by which this member, as the leader, has raised an old log. */
    private long raiseIndex;

    MemberWatch(final Simulation simulation, final int member) {
        this.simulation = simulation;
        this.member = member;
    }

    /** It has written a record. */
    void onRecord(final LogRecord record) {
        final boolean isChange = record.kind() == RecordKind.MEMBERS && role == RoleKind.LEADER;
        if (isChange) {
            simulation.node(member).observe(); // The previous voters decided what is committed so far.
            simulation.faults().onChange(simulation.node(member));
        }
        final long baseBefore = simulation.invariants().member(member).baseIndex();
        if (RecordKind.isEntry(record.kind())
                && record.index() <= simulation.invariants().member(member).lastIndex()) {
            simulation.reached(Outcome.ENTRY_SUPERSEDED);
            if (record.index() <= copyIndex) {
                copyIndex = 0;
                simulation.reached(Outcome.MOVE_SUPERSEDED);
            }
            if (record.index() <= raiseIndex) {
                raiseIndex = 0;
                simulation.reached(Outcome.RAISE_SUPERSEDED);
            }
            if (record.index() <= membershipIndex) {
                simulation.reached(Outcome.CHANGE_SUPERSEDED);
            }
        }
        if (RecordKind.isCopy(record.kind())) {
            copyIndex = record.index();
            simulation.reached(Outcome.MESSAGE_MOVED);
        }
        if (role == RoleKind.LEADER && PlainRun.isRun(record)) {
            simulation.diskRules().onRunWritten(simulation.node(member), record);
        }
        simulation.trace(
                member,
                PlainRun.isRun(record) ? "writes run" : writing(record.kind()),
                0,
                record.index(),
                record.term(),
                null);
        simulation.invariants().onRecord(member, record);
        if (record.kind() == RecordKind.LEVEL && role == RoleKind.LEADER && simulation.has(Feature.UPGRADES)) {
            onLevelWritten(record.index());
        }
        if (record.kind() == RecordKind.TRIM && role == RoleKind.LEADER) {
            simulation
                    .node(member)
                    .onTrimWritten(
                            record.buffer().getLong(LogRecord.HEADER_LENGTH), record.payloadLength() > Long.BYTES);
        }
        if (simulation.invariants().member(member).baseIndex() != baseBefore) {
            simulation.reached(Outcome.LOG_BEGUN_ANEW);
        }
    }

    /** The log does not count the entry yet. */
    private void onLevelWritten(final long index) {
        if (simulation.node(member).log().nextLevel() < Level.OLDEST) {
            raiseIndex = index;
            simulation.reached(Outcome.OLD_LOG_RAISED);
        }
        simulation.faults().onRaise(member);
    }

    private static String writing(final byte kind) {
        return switch (kind) {
            case RecordKind.CLIENT -> "writes entry";
            case RecordKind.NO_OP -> "writes no-op";
            case RecordKind.CLUSTER -> "writes cluster identity";
            case RecordKind.LEVEL -> "writes level";
            case RecordKind.MEMBERS -> "writes members";
            case RecordKind.TRIM -> "writes trim";
            case RecordKind.TABLE -> "writes table entry";
            case RecordKind.CHECKPOINT -> "writes checkpoint";
            case RecordKind.MESSAGE -> "writes message";
            case RecordKind.REPLIES -> "writes replies";
            case RecordKind.COPY -> "writes copy";
            case RecordKind.PACK -> "writes pack";
            case RecordKind.NODE -> "writes index node";
            case RecordKind.FILE_STATE -> "writes file state";
            case RecordKind.HARD_STATE -> "writes hard state, commit@term";
            case RecordKind.FILE_HEADER -> "writes file header";
            case RecordKind.FILE_INDEX -> "writes file index";
            default -> "writes what nobody knows";
        };
    }

    /** Its commit index, new or not. */
    void onCommit(final long commitIndex) {
        final CommittedLog committed = simulation.invariants().committed();
        final long committedBefore = committed.lastIndex();
        simulation.invariants().onCommit(member, commitIndex);
        if (committed.lastIndex() > committedBefore) {
            simulation.reached(Outcome.ENTRY_COMMITTED);
            countChange(simulation.invariants().memberships().committedAt(committedBefore));
            if (committed.entry(committedBefore + 1).term()
                    < committed.entry(committed.lastIndex()).term()) {
                simulation.reached(Outcome.EARLIER_TERM_COMMITTED);
            }
        }
        if (laggardUntilIndex == NOT_LAGGING && commitIndex < committed.lastIndex() - LAGGARD_ENTRIES) {
            laggardUntilIndex = committed.lastIndex();
        } else if (laggardUntilIndex != NOT_LAGGING && commitIndex >= laggardUntilIndex) {
            laggardUntilIndex = NOT_LAGGING;
            simulation.reached(Outcome.LAGGARD_CAUGHT_UP);
        }
    }

    private void countChange(final ObservedMembership before) {
        final ObservedMembership after = simulation.invariants().memberships().committed();
        if (after.index() > before.index()) {
            simulation.trace(member, "commits " + after, 0, 0, 0, null);
        }
        if (after.members().size() > before.members().size()) {
            simulation.reached(Outcome.LEARNER_ADDED);
        } else if (after.voters().size() > before.voters().size()) {
            simulation.reached(Outcome.LEARNER_PROMOTED);
        } else if (after.members().size() < before.members().size()) {
            final boolean isReplaced = after.removed().stream().anyMatch(before.replacements()::containsValue);
            simulation.reached(isReplaced ? Outcome.MEMBER_REPLACED : Outcome.MEMBER_REMOVED);
        }
    }

    /** The membership that it uses and the one that it announces, after a step. Either may be null. */
    void onMembership(final Membership newest, final Membership announced) {
        membershipIndex = newest == null ? 0 : newest.index();
        simulation.invariants().onMembership(member, membershipIndex, announced == null ? 0 : announced.index());
    }

    /** What its log says of itself. */
    void onLog(final ReplicaLog log) {
        simulation.invariants().onState(member, log.firstIndex(), log.baseIndex(), log.level());
    }

    /** Its table after a step. */
    void onTable(final ReplicatedTable table) {
        if (table.isReady()) {
            simulation
                    .invariants()
                    .onTable(member, table.rows(), simulation.node(member).log().baseIndex());
        } else if (table.isLoading() && table.rows().bytes() > 0) {
            simulation.reached(Outcome.TABLE_LOADED_IN_SLICES);
        }
    }

    /** It leads, and has no whole checkpoint. */
    void onTableLost() {
        if (!hasLostEntries) {
            throw new BrokenInvariant("TableIsKept", "member " + member + " leads without a whole checkpoint");
        }
    }

    /** Its role, new or not. */
    void onRole(final RoleKind newRole, final long term) {
        if (newRole == RoleKind.LEADER) {
            simulation.reached(Outcome.LEADER_ELECTED);
            simulation.faults().onElected();
        } else if (role == RoleKind.LEADER) {
            simulation.reached(Outcome.LEADER_DEPOSED);
        } else if (role == RoleKind.CANDIDATE) {
            simulation.reached(Outcome.ELECTION_LOST);
        }
        role = newRole;
        simulation.invariants().onRole(member, newRole, term);
    }

    /** A member goes by the vote that it has written. A forgotten vote would otherwise show only if a rival of that term asks for it. */
    void onVoteInMemory(final int votedFor) {
        final int written = simulation.invariants().member(member).votedFor();
        if (votedFor != written) {
            throw new BrokenInvariant(
                    "MonotoneState",
                    "member " + member + " has written a vote for " + written + ", but remembers " + votedFor);
        }
    }

    /** Its process is gone. */
    void onEnd() {
        role = RoleKind.FOLLOWER;
    }

    /** Its disk is gone. */
    void onWipe() {
        wiped = true;
    }

    /** Its disk was replaced by an older copy. */
    void onCopy() {
        copied = true;
    }

    /** It has cut off what was damaged. */
    void onLoss() {
        hasLostEntries = true;
    }

    /** It counts, or counts again. */
    void onBlanknessEnded() {
        if (hasLostEntries) {
            hasLostEntries = false;
            simulation.reached(Outcome.DAMAGE_MADE_GOOD);
        }
        if (copied) {
            copied = false;
            simulation.reached(role == RoleKind.LEADER ? Outcome.COPY_ELECTED : Outcome.COPY_REJOINED);
        }
        if (wiped) {
            wiped = false;
            simulation.reached(Outcome.WIPED_MEMBER_REJOINED);
        }
    }
}
