package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.metrics.TrimCause;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RaftConfig;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.NoEnvironment;
import io.quorumlog.replica.ReplicaConfig;
import io.quorumlog.replica.ReplicaEnvironment;
import io.quorumlog.replica.ScriptedSettings;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.stream.plain.CarriedEntries;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import io.quorumlog.warmup.FakeAddresses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What a leader decides to let go. It leads a cluster of one, and is told of two others' settings. */
@SuppressWarnings("NullAway.Init") // Each test builds its own members.
class RetentionTest {
    private static final int FILE_BYTES = 4 * 1024;
    private static final long HEARTBEAT_NS = 50_000_000;
    private static final long FIRST_WALL_MS = 1_700_000_000_000L;

    private final MemoryRecordStream stream = new MemoryRecordStream(FILE_BYTES);
    private final ReplicaLog log = newLog(stream);
    private long nowNs = 1;
    private long leapMs;
    private final FakeDisk disk = new FakeDisk();
    private final List<String> notices = new ArrayList<>();
    private PeerDirectory directory;
    private ScriptedSettings peers;
    private final long[] firstIndexes = new long[20];
    private Raft raft;
    private MemberCapacity capacity;
    private Retention retention;

    private static ReplicaLog newLog(final MemoryRecordStream stream) {
        final NodeIdentity identity = new NodeIdentity(1, Membership.of(1));
        final RecoveredLog recovered = Recovery.recover(stream.storedFiles(), identity);
        stream.reopen(recovered);
        return new ReplicaLog(stream, recovered, identity);
    }

    private static ReplicaConfig config(final long retainBytes, final long retainMs, final int... members) {
        return new ReplicaConfig(
                1,
                Membership.of(members),
                new FakeAddresses(),
                HEARTBEAT_NS,
                6 * HEARTBEAT_NS,
                12 * HEARTBEAT_NS,
                1024,
                Level.NEWEST,
                new Retained(retainBytes, retainMs, FakeDisk.WANTED_FREE_BYTES),
                7,
                7,
                "test",
                "fsync");
    }

    /** Leads, with a log of so many files, each with entries that are a second older than the next. */
    private void lead(final long retainBytes, final long retainMs, final int files) {
        leadWithoutKnowingTheOthers(retainBytes, retainMs, files);
        greet(2, new Retained(retainBytes, retainMs, FakeDisk.WANTED_FREE_BYTES));
        greet(3, new Retained(retainBytes, retainMs, FakeDisk.WANTED_FREE_BYTES));
    }

    private void greet(final int member, final Retained settings) {
        greet(member, Map.of(member, settings));
    }

    private void greet(final int member, final Map<Integer, Retained> settings) {
        peers.greet(member, settings);
    }

    private void leadWithoutKnowingTheOthers(final long retainBytes, final long retainMs, final int files) {
        final UnsafeBuffer identity = new UnsafeBuffer(0, 0);
        final ReplicaEnvironment nobody = new NoEnvironment(false, disk, notices).parts();
        final ReplicaConfig config = config(retainBytes, retainMs, 1, 2, 3);
        peers = new ScriptedSettings(config, config(0, 0, 1), log, nobody, identity);
        directory = peers.directory;
        capacity = new MemberCapacity(peers.host, log, TableLimits.DEFAULT);

        raft = new Raft(
                new RaftConfig(1, Membership.of(1), HEARTBEAT_NS, 6 * HEARTBEAT_NS, 12 * HEARTBEAT_NS, identity),
                log,
                peers.effects,
                bound -> 0,
                0,
                Raft.NONE,
                true,
                0,
                nowNs);
        final ReplicatedTable table = new ReplicatedTable(log, TableLimits.DEFAULT, new ImpliedRows());
        final Proposer proposer = new Proposer(raft, log, table);
        final CarriedEntries carried =
                new CarriedEntries(log, table, proposer, new Streams(log, table, proposer, 1024));
        retention = new Retention(
                peers.host,
                log,
                new TrimHistory(log, notices::add),
                capacity,
                carried,
                () -> 0,
                () -> 0,
                () -> BackupHold.NONE,
                nowNs);

        while (raft.role() != RoleKind.LEADER) {
            pass(6 * HEARTBEAT_NS);
        }
        fillTo(files);
    }

    private void fillTo(final int files) {
        fillTo(files, TimeUnit.SECONDS.toNanos(1));
    }

    private void fillTo(final int files, final long nsPerFile) {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[100]);
        while (stream.currentFile() < files) {
            final int file = stream.currentFile();
            assertTrue(raft.propose(payload, 0, 100) > 0);
            if (file != stream.currentFile()) {
                firstIndexes[file] = log.lastIndex();
            }
            pass(file == stream.currentFile() ? 0 : nsPerFile);
        }
    }

    private void pass(final long ns) {
        nowNs += ns;
        raft.time(nowNs, wallMs());
        raft.fireTimers();
        raft.sendPending();
        stream.flushed(stream.lastSeq());
        log.onFlushed(stream.lastSeq());
        raft.onDurable(stream.lastSeq());
    }

    private long wallMs() {
        return FIRST_WALL_MS + TimeUnit.NANOSECONDS.toMillis(nowNs) + leapMs;
    }

    /** Lets time pass, and says which is the first entry then. */
    private long firstAfter(final long seconds) {
        for (long second = 0; second < seconds; second++) {
            pass(TimeUnit.SECONDS.toNanos(1));
            retention.onIteration(raft, nowNs, wallMs());
            pass(0);
        }
        return log.firstIndex();
    }

    /** Index of each file's first entry. */
    private long[] firstIndexes() {
        return firstIndexes;
    }

    @Test
    void oldestFilesGoWhenTheLogTakesMore() {
        lead(3 * FILE_BYTES, 0, 8);
        final long[] firsts = firstIndexes();

        final long first = firstAfter(1);

        assertTrue(first == firsts[4] || first == firsts[5], "first " + first);
    }

    @Test
    void twoNewestFilesStay() {
        lead(1, 0, 8);
        assertEquals(firstIndexes()[6], firstAfter(1));
    }

    @Test
    void mostGenerousMemberDecidesAlthoughItIsAway() {
        lead(1, 0, 8);
        greet(2, Retained.ALL);
        disk.free = 1;
        assertEquals(1, firstAfter(2 * 3_600), "neither time nor a full disk overrules it");

        disk.low(false);
        greet(2, new Retained(3 * FILE_BYTES, 0, 0));
        final long first = firstAfter(2);
        assertTrue(first > 1 && first < firstIndexes()[6], "first " + first);
        assertEquals(List.of("trim from=1 to=" + (first - 1) + " cause=retain-bytes member=2 trims=1"), notices);
    }

    @Test
    void settingsOfALearnerCountOnlyOnceItVotes() {
        lead(1, 0, 8);
        final MembersEntry.Member learner = new MembersEntry.Member(4, true, 0, "peer:4", "client:4");
        final MembersEntry added = new MembersEntry(
                        0,
                        IntStream.of(1, 2, 3)
                                .mapToObj(directory::configuredMember)
                                .toList(),
                        List.of())
                .with(learner);

        directory.onCommitted(Membership.of(added, 10));
        peers.onMembership();
        assertEquals(0, peers.host.unknownMember(), "a learner that never connects is not awaited");
        greet(4, Retained.ALL);
        assertEquals(1, peers.host.mostGenerous().bytes());

        directory.onCommitted(Membership.of(added.with(learner.promoted()), 11));
        peers.onMembership();
        assertEquals(Retained.ALL, peers.host.mostGenerous());
    }

    @Test
    void settingsOfAnAbsentMemberAreAlsoLearnedFromTheOthers() {
        lead(1, 0, 8);
        greet(3, Map.of(3, new Retained(1, 0, 0), 2, Retained.ALL));
        assertEquals(1, firstAfter(5));
    }

    @Test
    void unknownMemberIsAwaitedForAnHour() {
        leadWithoutKnowingTheOthers(1, 0, 8);
        greet(2, new Retained(1, 0, 0));

        assertEquals(1, firstAfter(3_500));
        assertEquals(3, retention.awaitedMember());
        assertEquals(firstIndexes()[6], firstAfter(100));
    }

    @Test
    void unknownMemberIsIgnoredWhenADiskIsNearlyFull() {
        leadWithoutKnowingTheOthers(1, 0, 8);
        assertEquals(1, firstAfter(5));

        disk.free = 1;
        assertEquals(firstIndexes()[6], firstAfter(1));
    }

    @Test
    void freeBytesDeleteNothingWhileAnyMemberHasThemOff() {
        lead(0, 0, 8);
        greet(2, Retained.ALL);
        disk.low(true);
        answer(true);

        assertEquals(1, firstAfter(5));
        assertFalse(asksForSpace(), "a leader of version 0.2 would trim");
    }

    @Test
    void anyNumberOfFilesExpiresAtOnce() {
        lead(0, 60_000, 2);
        fillTo(18, TimeUnit.MILLISECONDS.toNanos(10));
        final long last = log.lastIndex();
        assertEquals(1, firstAfter(55));

        for (int i = 0; i < 15 * 50; i++) {
            pass(Retention.EVERY_NS);
            retention.onIteration(raft, nowNs, wallMs());
        }
        assertTrue(log.firstIndex() > last, "first " + log.firstIndex());
    }

    /** The mistake: a clock that leaps by a year costs all that is there. */
    @Test
    void nothingGoesByAgeWhileTheClockIsInDoubt() {
        lead(0, 3_600_000, 8);
        assertEquals(1, firstAfter(5));

        leapMs = TimeUnit.DAYS.toMillis(365);
        assertEquals(1, firstAfter(3_000));
        assertTrue(retention.isHeldByClock(nowNs));
        assertTrue(firstAfter(1_000) > 1, "after an hour without another leap the clock is believed");
    }

    /** Member 3 answers that it has the whole log. */
    private void answer(final boolean needsRoom) {
        capacity.onReply(
                3,
                new AppendReply()
                        .wrapAndEncode(new UnsafeBuffer(new byte[AppendReply.LENGTH]), 0, 3, 1)
                        .matchIndex(log.lastIndex())
                        .diskShort(needsRoom));
    }

    private boolean asksForSpace() {
        final AppendReply reply =
                new AppendReply().wrapAndEncode(new UnsafeBuffer(new byte[AppendReply.LENGTH]), 0, 1, 1);
        retention.sizes().report(reply);
        return reply.isDiskShort();
    }

    private void deleteTrimmed() {
        log.mark();
        pass(0);
        assertTrue(log.trimming().dropTrimmed(Long.MAX_VALUE));
    }

    @Test
    void ownShortDiskCostsOneFileAfterTheOther() {
        lead(0, 0, 8);
        assertEquals(1, firstAfter(2));

        disk.low(true);
        assertEquals(firstIndexes()[1], firstAfter(1));
        assertEquals(firstIndexes()[1], firstAfter(5), "the next one goes when this one is deleted");
        deleteTrimmed();
        assertEquals(firstIndexes()[2], firstAfter(1));

        disk.low(false);
        deleteTrimmed();
        assertEquals(firstIndexes()[2], firstAfter(5));
    }

    /** The mistake: a member that lags, or has a slow reader, costs the whole log. */
    @Test
    void shortDiskOfAnotherMemberCostsAFileEachTimeThatItHasCaughtUp() {
        lead(0, 0, 8);

        answer(true);
        assertEquals(firstIndexes()[1], firstAfter(1));
        deleteTrimmed();
        assertEquals(firstIndexes()[1], firstAfter(5), "it has not got the entry that trims");

        answer(true);
        assertEquals(firstIndexes()[2], firstAfter(1));
        answer(true);
        assertEquals(firstIndexes()[3], firstAfter(1), "though the leader itself still has the file before");
        answer(false);
        assertEquals(firstIndexes()[3], firstAfter(5));
    }

    @Test
    void memberAsksForRoomOnlyWhenItHasNothingLeftToDelete() {
        lead(0, 0, 8);
        firstAfter(1);
        disk.low(true);
        assertTrue(asksForSpace());

        retention.trim(raft, firstIndexes()[1], TrimCause.COMMAND, 1);
        assertFalse(asksForSpace(), "the entry waits for its commit");
        pass(0);
        assertFalse(asksForSpace(), "the file waits for its deletion");
        deleteTrimmed();
        assertTrue(asksForSpace());
    }

    /** The mistake: files are filled faster than one a step, and so is the disk. */
    @Test
    void asManyFilesGoAsALoadHasBegunMeanwhile() {
        lead(0, 0, 8);
        answer(true);
        assertEquals(firstIndexes()[1], firstAfter(1));

        fillTo(11);
        answer(true);
        assertEquals(firstIndexes()[4], firstAfter(1));

        fillTo(14);
        firstAfter(10);
        answer(true);
        assertEquals(firstIndexes()[5], firstAfter(1), "that load is long ago");

        answer(true);
        fillTo(15, 0);
        pass(Retention.EVERY_NS);
        retention.onIteration(raft, nowNs, wallMs());
        pass(0);
        assertEquals(firstIndexes()[7], log.firstIndex(), "one more, because the last step was too small");
    }
}
