package io.quorumlog.sim.invariant;

import io.quorumlog.codec.peer.ForwardMessage;
import io.quorumlog.codec.peer.MembersMessage;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.ReadIndexMessage;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.table.RowMap;
import java.nio.ByteOrder;
import java.util.List;
import org.agrona.DirectBuffer;

/** Everything that is seen of the cluster, and all rules. Each method throws {@link BrokenInvariant} where one does not hold. */
public final class Invariants {
    private static final int VOTED_FOR_OFFSET = LogRecord.HEADER_LENGTH;
    private static final int FLAGS_OFFSET = VOTED_FOR_OFFSET + Integer.BYTES;
    private static final int BLANK = 1;
    private static final int LOST_ENTRIES = 2;
    private static final int FORMAT_OFFSET = LogRecord.HEADER_LENGTH + Long.BYTES;
    private static final int FILE_OFFSET = FORMAT_OFFSET + Integer.BYTES;
    /** Before the end of a file's header, from format 2 on. */
    private static final int HEADER_FLAGS_TO_END = Short.BYTES + Integer.BYTES;

    private static final int FILE_VOTED_FOR_OFFSET = FILE_OFFSET + 2 * Integer.BYTES;
    private static final int FILE_TERM_OFFSET = FILE_VOTED_FOR_OFFSET + Integer.BYTES;
    private static final int BEGINS_ANEW = 1;
    private static final int HARD_STATE_SHIFT = 1;

    private final CommittedLog committed = new CommittedLog();
    private final TableIsReplay tables = new TableIsReplay();
    private final OnceIsOnce writers = new OnceIsOnce(committed, tables);
    private final StreamsAreLinearizable streams = new StreamsAreLinearizable(committed, tables);
    private final DeliveryIsAtLeastOnce groups = new DeliveryIsAtLeastOnce(tables, streams);
    private final QueuesKeepTheirPromises queues = new QueuesKeepTheirPromises(tables, streams);
    private final CrashingJobsRunAlone crashingJobs = new CrashingJobsRunAlone(tables);
    private final ActionsSpareChangedJobs jobActions = new ActionsSpareChangedJobs(tables, streams);
    private final WorkersKeepTheirBounds workers = new WorkersKeepTheirBounds(tables, streams);
    private final BacklogsKeepTheirOrder backlogs = new BacklogsKeepTheirOrder(tables, streams);
    private final SchedulesKeepTheirTimes schedules = new SchedulesKeepTheirTimes(tables, streams);
    private final KeysNameOneJob keys = new KeysNameOneJob(tables, streams);
    private final RunsFollowTheirMode modes = new RunsFollowTheirMode(tables, streams);
    private final JobsKeepTheirIdentity trackedJobs = new JobsKeepTheirIdentity(tables, streams);
    private final ProtectionHolds protection = new ProtectionHolds(tables, streams);
    private final HistoriesKeepTheirNewest histories = new HistoriesKeepTheirNewest(tables, streams);
    private final FailureRecordsAgree failureRecords = new FailureRecordsAgree(committed, tables, streams);
    private final TransactionsAreAtomic transactions = new TransactionsAreAtomic(streams);
    private final MessagesAreKept messages = new MessagesAreKept(committed, streams);
    private final PointersResolve pointers = new PointersResolve(committed, tables);
    private final CopiesAreNeeded copies = new CopiesAreNeeded(committed, streams);
    private final AllIsInLogOrder globalOrder = new AllIsInLogOrder(committed);
    private final PlainEntriesAreReadable plainEntries = new PlainEntriesAreReadable(committed);
    private final RunsHoldTheirEntries runs = new RunsHoldTheirEntries(committed, tables);
    private final BackupsRestore backups = new BackupsRestore(committed, tables);
    private final ObservedMember[] members;
    private final Memberships memberships;
    private final ElectionSafety elections;
    private final SimulationInvariant[] rules;

    /** @param members the number of nodes, including spares; ids are 1 to this */
    public Invariants(final int members, final List<Integer> founders) {
        memberships = new Memberships(committed, founders);
        elections = new ElectionSafety(memberships);
        this.members = new ObservedMember[members];
        for (int i = 0; i < members; i++) {
            this.members[i] = new ObservedMember(i + 1);
        }
        rules = new SimulationInvariant[] {
            elections,
            new LeaderAppendOnly(),
            new LogMatching(),
            new LeaderCompleteness(committed),
            new StateMachineSafety(committed),
            new CommitNeedsMajority(this.members, memberships),
            new OneChangeAtATime(memberships),
            new MembershipFollowsLog(memberships),
            new BlankMembersAndChanges(this.members, memberships),
            new MonotoneState(),
            new PromisesAreDurable(),
            new FlushedIsKept(committed),
            new BeginIsWhole(committed),
            new TrimIsAgreed(committed),
            new LevelIsAgreed(committed),
            new FirstEntryRaisesOldLog(committed),
            new OnlyCommandsRaiseFurther(committed),
            new BlankVotesAreInquired(founders.stream().map(this::member).toArray(ObservedMember[]::new)),
            new BootstrapIsUnanimous(founders),
            new BlanknessEndsWhole(committed),
            new TimestampsNeverDecrease(),
            new StampsAreNotAhead(),
            new ToldTruth(committed),
            new LastIsLinearizable(committed),
            new ReadsAreStable(committed),
            new ReadsSeeWhatWasTold(committed),
            new HistoryIsLinearizable(committed),
            new BatchIsWhole(),
            new CheckpointIsKept(),
            tables,
            writers,
            pointers,
            copies, // Before the streams change.
            streams,
            transactions,
            groups,
            queues,
            crashingJobs,
            jobActions,
            workers,
            backlogs,
            schedules,
            keys,
            modes,
            trackedJobs,
            histories,
            protection,
            failureRecords,
            messages,
            runs,
        };
    }

    public CommittedLog committed() {
        return committed;
    }

    public DeliveryIsAtLeastOnce groups() {
        return groups;
    }

    public QueuesKeepTheirPromises queues() {
        return queues;
    }

    public ActionsSpareChangedJobs jobActions() {
        return jobActions;
    }

    public CrashingJobsRunAlone crashingJobs() {
        return crashingJobs;
    }

    public WorkersKeepTheirBounds workers() {
        return workers;
    }

    public BacklogsKeepTheirOrder backlogs() {
        return backlogs;
    }

    public KeysNameOneJob keys() {
        return keys;
    }

    public RunsFollowTheirMode modes() {
        return modes;
    }

    public ProtectionHolds protection() {
        return protection;
    }

    public HistoriesKeepTheirNewest histories() {
        return histories;
    }

    public JobsKeepTheirIdentity trackedJobs() {
        return trackedJobs;
    }

    public FailureRecordsAgree failureRecords() {
        return failureRecords;
    }

    public SchedulesKeepTheirTimes schedules() {
        return schedules;
    }

    public TransactionsAreAtomic transactions() {
        return transactions;
    }

    public StreamsAreLinearizable streams() {
        return streams;
    }

    public AllIsInLogOrder globalOrder() {
        return globalOrder;
    }

    public PlainEntriesAreReadable plainEntries() {
        return plainEntries;
    }

    public RunsHoldTheirEntries runs() {
        return runs;
    }

    public BackupsRestore backups() {
        return backups;
    }

    public Memberships memberships() {
        return memberships;
    }

    public ObservedMember member(final int id) {
        return members[id - 1];
    }

    // Members.

    /** A member has written a record. */
    public void onRecord(final int id, final LogRecord record) {
        final ObservedMember member = member(id);
        member.onRecord();
        if (RecordKind.isEntry(record.kind())) {
            final ObservedEntry entry = observe(record, member.lastSeq());
            for (final SimulationInvariant rule : rules) {
                rule.onEntry(member, entry);
            }
            member.append(entry);
            if (entry.kind() == RecordKind.MEMBERS) {
                memberships.onWritten(entry);
            }
        } else if (record.kind() == RecordKind.FILE_HEADER) {
            onFileHeader(member, record);
        } else if (record.kind() == RecordKind.FILE_STATE) {
            for (final SimulationInvariant rule : rules) {
                rule.onFileState(member, record);
            }
        } else if (record.kind() == RecordKind.HARD_STATE) {
            onHardState(
                    member,
                    record.term(),
                    record.buffer().getInt(VOTED_FOR_OFFSET, ByteOrder.LITTLE_ENDIAN),
                    record.buffer().getInt(FLAGS_OFFSET, ByteOrder.LITTLE_ENDIAN));
        }
    }

    private void onHardState(final ObservedMember member, final long term, final int votedFor, final int flags) {
        for (final SimulationInvariant rule : rules) {
            rule.onHardState(member, term, votedFor);
        }
        if ((flags & LOST_ENTRIES) != 0) {
            member.beginBlankness();
        }
        // What is read at a restart was judged when it was written.
        if ((flags & BLANK) == 0 && member.endBlankness() && !member.isRestarting()) {
            for (final SimulationInvariant rule : rules) {
                rule.onBlanknessEnded(member);
            }
        }
        if (term != member.term() || votedFor != member.votedFor()) {
            member.hardState(term, votedFor);
        }
    }

    private void onFileHeader(final ObservedMember member, final LogRecord record) {
        final DirectBuffer bytes = record.buffer();
        final boolean hasFlags = bytes.getInt(FORMAT_OFFSET, ByteOrder.LITTLE_ENDIAN) > Level.FIRST;
        final int flags = hasFlags ? bytes.getShort(record.length() - HEADER_FLAGS_TO_END, ByteOrder.LITTLE_ENDIAN) : 0;
        final boolean isFirst = member.beginFile(bytes.getInt(FILE_OFFSET, ByteOrder.LITTLE_ENDIAN));
        if (isFirst || (flags & BEGINS_ANEW) != 0) {
            member.beginBehind(record.index(), record.term(), record.timestampMs(), (flags & BEGINS_ANEW) != 0);
        }
        if (isFirst && hasFlags) {
            onHardState(
                    member,
                    bytes.getLong(FILE_TERM_OFFSET, ByteOrder.LITTLE_ENDIAN),
                    bytes.getInt(FILE_VOTED_FOR_OFFSET, ByteOrder.LITTLE_ENDIAN),
                    flags >> HARD_STATE_SHIFT);
        }
    }

    private static ObservedEntry observe(final LogRecord record, final long seq) {
        final byte[] payload = new byte[record.payloadLength()];
        record.buffer().getBytes(LogRecord.HEADER_LENGTH, payload);
        return new ObservedEntry(
                record.index(),
                record.term(),
                record.timestampMs(),
                record.kind(),
                record.hasMore(),
                record.buffer().getInt(LogRecord.CRC_OFFSET, ByteOrder.LITTLE_ENDIAN),
                payload,
                seq);
    }

    /** The newest plain entry that a member's last entry, a trim, deletes; null if earlier trims have deleted all of them. */
    public ObservedEntry lastDeletedBy(final int id, final long firstIndex) {
        final ObservedMember member = member(id);
        long trimmed = committed.plainTrimmedBefore(member.commitIndex());
        for (long index = member.commitIndex() + 1; index < member.lastIndex(); index++) {
            trimmed = Math.max(trimmed, Agreement.plainTrimmedBefore(member.entry(index)));
        }
        for (long index = firstIndex - 1; index >= trimmed; index--) {
            final ObservedEntry entry = index > member.baseIndex() ? member.entry(index) : committed.entry(index);
            if (entry.kind() == RecordKind.CLIENT) {
                return entry;
            }
        }
        return null;
    }

    /** The disk keeps all records up to this one, whatever happens. */
    public void onDurable(final int id, final long seq) {
        member(id).durable(seq);
    }

    public void onRole(final int id, final RoleKind role, final long term) {
        final ObservedMember member = member(id);
        member.role(role, term);
        for (final SimulationInvariant rule : rules) {
            rule.onRole(member, role, term);
        }
    }

    /** A member's commit index, after each step. */
    public void onCommit(final int id, final long commitIndex) {
        final ObservedMember member = member(id);
        if (commitIndex == member.commitIndex()) {
            return;
        }
        for (final SimulationInvariant rule : rules) {
            rule.onCommit(member, commitIndex);
        }
        while (committed.lastIndex() < commitIndex) {
            final ObservedEntry entry = member.entry(committed.lastIndex() + 1);
            for (final SimulationInvariant rule : rules) {
                rule.onCommitted(entry);
            }
            committed.append(entry, member.roleTerm());
        }
        member.commit(commitIndex);
    }

    /**
     * What a member says of its log after a step.
     *
     * @param firstIndex below it, the member answers no reads
     */
    public void onState(final int id, final long firstIndex, final long baseIndex, final int level) {
        for (final SimulationInvariant rule : rules) {
            rule.onState(member(id), firstIndex, baseIndex, level);
        }
    }

    /** The rows of a member whose table is ready, after a step. */
    public void onTable(final int id, final RowMap rows, final long baseIndex) {
        tables.check(member(id), rows);
        messages.onReadyTable(member(id), baseIndex);
        pointers.onReadyTable(member(id), baseIndex);
    }

    /** The indexes of the membership that a member uses and of the one that it announces as committed, after a step. */
    public void onMembership(final int id, final long newestIndex, final long announcedIndex) {
        for (final SimulationInvariant rule : rules) {
            rule.onMembership(member(id), newestIndex, announcedIndex);
        }
    }

    /** @param isOtherBlank whether the handshake says so, and describes the other node's current disk */
    public void onHandshake(final int id, final int other, final boolean isOtherBlank) {
        for (final SimulationInvariant rule : rules) {
            rule.onHandshake(member(id), other, isOtherBlank);
        }
    }

    public void onSend(final int id, final int to, final PeerMessage message) {
        if (message instanceof ReadIndexMessage
                || message instanceof ForwardMessage
                || message instanceof MembersMessage) {
            return; // It has no term, and promises nothing about the sender's disk.
        }
        final ObservedMember member = member(id);
        for (final SimulationInvariant rule : rules) {
            rule.onSend(member, to, message);
        }
    }

    /** A member's process is gone, and its disk is empty. */
    public void onWipe(final int id) {
        member(id).wipe();
        for (final SimulationInvariant rule : rules) {
            rule.onWipe(member(id));
        }
    }

    /** A member's process is gone, and the end of its log is cut off, which it may have acknowledged. */
    public void onLoss(final int id) {
        member(id).loseEnd();
        for (final SimulationInvariant rule : rules) {
            rule.onWipe(member(id));
        }
    }

    /** Members that are blank, by their disks. */
    public int blankMembers() {
        int count = 0;
        for (final int id : memberships.committed().members()) {
            count += member(id).isBlank() ? 1 : 0;
        }
        return count;
    }

    /**
     * A member's process is gone. {@link #onRecord} follows for each record that recovery keeps, then
     * {@link #onRestart}: so what survived is held to all rules like what is new.
     */
    public void beginRestart(final int id) {
        member(id).restart();
    }

    /**
     * A member is up again, and all that its disk kept is durable.
     *
     * @param commitIndex its watermark
     */
    public void onRestart(final int id, final long commitIndex) {
        final ObservedMember member = member(id);
        member.restarted();
        member.durable(member.lastSeq());
        member.role(RoleKind.FOLLOWER, member.term());
        for (final SimulationInvariant rule : rules) {
            rule.onRestart(member);
        }
        onCommit(id, commitIndex);
    }

    // Clients.

    public void onRequest(final ClientRequest request) {
        for (final SimulationInvariant rule : rules) {
            rule.onRequest(request);
        }
    }

    public void onReply(final ClientRequest request, final Reply reply) {
        for (final SimulationInvariant rule : rules) {
            rule.onReply(request, reply);
        }
        if (reply instanceof Reply.Failure failure && failure.code().equals("TRIMMED")) {
            onTrimmed(request, failure);
        }
        if (request.kind() == ClientRequest.Kind.READ && reply instanceof Reply.Array entries) {
            for (final Reply entry : entries.values()) {
                onEntryRead(request, (Reply.Array) entry);
            }
        }
    }

    /** A client is told, as the answer to a READ or TAIL or as a TAIL's last word, that what comes next is gone. */
    public void onTrimmed(final ClientRequest request, final Reply.Failure failure) {
        for (final SimulationInvariant rule : rules) {
            rule.onTrimmed(request, Long.parseLong(failure.message().split(" ")[0]));
        }
    }

    /** A client is given an entry by READ or TAIL. */
    public void onEntryRead(final ClientRequest request, final Reply.Array entry) {
        for (final SimulationInvariant rule : rules) {
            rule.onEntryRead(request, entry);
        }
    }

    /** A reply says that an append is not in the log and never will be. */
    public void onRefused(final ClientRequest request, final Reply reply) {
        for (final SimulationInvariant rule : rules) {
            rule.onRefused(request, reply);
        }
    }

    /** A writer is told EXPIRED. */
    public void onExpired(final long writer) {
        writers.onExpired(writer);
    }

    /** A writer is told TRIMMED for a number. */
    public void onFateTrimmed(final ClientRequest request) {
        writers.onFateTrimmed(request);
    }

    // The end.

    /** The run is over: what is left to be checked is. */
    public void atEnd() {
        for (final SimulationInvariant rule : rules) {
            rule.atEnd();
        }
    }

    /** Why the members' logs are not all the same and committed, or null. */
    public String difference() {
        for (final int id : memberships.committed().members()) {
            final ObservedMember member = member(id);
            if (member.commitIndex() != committed.lastIndex() || member.lastIndex() != committed.lastIndex()) {
                return member + ", committed are " + committed.lastIndex();
            }
        }
        return null;
    }

    /** The member that was elected for a term. */
    public long leaderOf(final long term) {
        return elections.leaderOf(term);
    }

    public CopiesAreNeeded copies() {
        return copies;
    }
}
