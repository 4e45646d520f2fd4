package io.quorumlog.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import java.util.Arrays;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log whose oldest entries go, and one that begins behind another one's entry. */
final class TrimmedLogTest {
    private static final int FILE_BYTES = 4 * 1024;
    private static final int[] MEMBERS = {1, 2, 3};

    private final LogFixture fixture = new LogFixture(FILE_BYTES);

    private ReplicaLog log() {
        return fixture.log;
    }

    /** Founds a cluster on the level at which logs may be trimmed. */
    private static void found(final LogFixture of) {
        of.log.persistHardState(1, 1, false);
        appendIdentity(of, new ClusterIdentity(5, 6, Membership.of(MEMBERS), Level.RETENTION));
        commitAll(of);
    }

    private static void appendIdentity(final LogFixture of, final ClusterIdentity identity) {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[ClusterIdentity.MAX_LENGTH]);
        of.append(RecordKind.CLUSTER, Arrays.copyOf(bytes.byteArray(), identity.encode(bytes, 0)), 1_000);
    }

    private static void commitAll(final LogFixture of) {
        of.flush();
        of.log.onCommit(of.log.lastIndex());
    }

    /** Appends entries, each committed at once, until the log is in this file. */
    private static void fillTo(final LogFixture of, final int file) {
        while (of.stream.currentFile() < file) {
            of.append("entry " + (of.log.lastIndex() + 1));
            commitAll(of);
        }
    }

    private static void trim(final LogFixture of, final long first) {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
        payload.putLong(0, first, LITTLE_ENDIAN);
        of.append(RecordKind.TRIM, payload.byteArray(), 0);
        commitAll(of);
        of.settle();
    }

    /** Members of the first level refuse the version, which is how they notice. */
    @Test
    void entriesThatOldMembersDontKnowAreOfANewVersion() {
        found(fixture);
        trim(fixture, 2);
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[1_000]);

        log().reader().copyEntries(1, 2, 1_000, copy, 0);

        final int length = LogRecord.lengthAt(copy, 0, 1_000);
        assertEquals(RecordKind.CLUSTER, copy.getByte(LogRecord.KIND_OFFSET));
        assertEquals(2, copy.getByte(LogRecord.VERSION_OFFSET));
        assertEquals(RecordKind.TRIM, copy.getByte(length + LogRecord.KIND_OFFSET));
        assertEquals(2, copy.getByte(length + LogRecord.VERSION_OFFSET));
    }

    @Test
    void levelCountsWhenItIsCommittedAndIsThatOfLaterFiles() {
        log().persistHardState(1, 1, false);
        fixture.append("a");
        fixture.append(RecordKind.LEVEL, new byte[] {2, 0}, 0);
        assertEquals(1, log().level());
        assertEquals(2, log().nextLevel());
        assertEquals(2, log().pendingLevelIndex());

        commitAll(fixture);
        assertEquals(2, log().level());
        assertEquals(2, log().levelIndex());
        assertEquals(Long.MAX_VALUE, log().pendingLevelIndex());

        fixture.settle();
        fixture.start();
        assertEquals(2, log().level());
    }

    @Test
    void levelOfAnEntryThatIsSupersededIsTakenBack() {
        log().persistHardState(1, 1, false);
        fixture.append("a");
        fixture.append(RecordKind.LEVEL, new byte[] {2, 0}, 0);
        log().persistHardState(2, 0, false);
        fixture.replicate(2, 2, "b");
        commitAll(fixture);

        assertEquals(1, log().level());
        assertEquals(1, log().nextLevel());
    }

    @Test
    void filesGoWhoseEntriesAreTrimmedAndStartsKnowTheRest() {
        found(fixture);
        fillTo(fixture, 6);
        final long last = log().lastIndex();
        final String payload = fixture.payloadAt(last);

        trim(fixture, last - 1);
        assertEquals(last - 1, log().firstIndex(), "refused at once, whatever files are there");
        assertEquals(0, log().baseIndex());
        assertTrue(log().trimming().dropTrimmed(Long.MAX_VALUE));

        for (int start = 0; start < 3; start++) {
            assertTrue(fixture.stream.firstFile() >= 5, "files " + Arrays.toString(fixture.stream.fileNumbers()));
            assertTrue(log().baseIndex() > 0);
            assertEquals(last - 1, log().firstIndex());
            assertEquals(1, log().termAt(log().baseIndex()));
            assertEquals(last, log().lastClientIndex());
            assertEquals(last, log().lastClientIndexAtMost(last));
            assertEquals(payload, fixture.payloadAt(last));
            assertEquals(5, log().clusterIdHigh());
            assertEquals(Membership.of(MEMBERS), log().clusterMembers());
            assertEquals(2, log().level());
            fixture.settle();
            fixture.start(start == 0 ? Integer.MAX_VALUE : 2);
        }
    }

    @Test
    void filesStayWhileSomebodyNeedsThemOrAStartWouldNotKnow() {
        found(fixture);
        fillTo(fixture, 6);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
        payload.putLong(0, log().lastIndex(), LITTLE_ENDIAN);
        fixture.append(RecordKind.TRIM, payload.byteArray(), 0);
        commitAll(fixture);

        assertFalse(
                log().trimming().dropTrimmed(Long.MAX_VALUE), "no hard state on the disk says that it is committed");
        fixture.settle();
        assertFalse(log().trimming().dropTrimmed(3));
        assertTrue(log().trimming().hasTrimmedFile());
        assertEquals(1, fixture.stream.firstFile());
        assertTrue(log().trimming().dropTrimmed(Long.MAX_VALUE));
        assertFalse(log().trimming().hasTrimmedFile());
    }

    /** Files are deleted in an order of the disk's own, and a crash may come between any two. */
    @Test
    void logBeginsBehindTheFilesThatAreGoneWhicheverTheyAre() {
        found(fixture);
        fillTo(fixture, 6);
        final long last = log().lastIndex();
        trim(fixture, last);
        final MemoryRecordStream before = fixture.stream.copy();
        log().trimming().dropTrimmed(Long.MAX_VALUE);
        final int first = fixture.stream.firstFile();

        for (int gone = 0; gone < 1 << first - 1; gone++) {
            final MemoryRecordStream left = before.copy();
            for (int file = 1; file < first; file++) {
                if ((gone & 1 << file - 1) != 0) {
                    left.deleteFile(file);
                }
            }
            final LogFixture found = new LogFixture(left);
            assertEquals(last, found.log.firstIndex(), "gone: " + Integer.toBinaryString(gone));
            assertEquals("entry " + last, found.payloadAt(last));
        }
    }

    /** The files that begin before the level rose say nothing of what was before them. */
    @Test
    void logDoesNotBeginWithAFileThatSaysNothingOfTheLogBeforeIt() {
        log().persistHardState(1, 1, false);
        appendIdentity(fixture, new ClusterIdentity(5, 6, Membership.of(MEMBERS)));
        commitAll(fixture);
        fillTo(fixture, 4);
        fixture.append(RecordKind.LEVEL, new byte[] {2, 0}, 0);
        commitAll(fixture);
        fillTo(fixture, 7);
        final long last = log().lastIndex();
        trim(fixture, last);
        assertTrue(log().trimming().dropTrimmed(Long.MAX_VALUE));
        assertTrue(fixture.stream.firstFile() > 4);

        fixture.stream.restoreDeleted(file -> file >= 3);
        fixture.start();
        assertEquals(last, log().firstIndex());
        assertTrue(fixture.stream.firstFile() > 4, "files " + Arrays.toString(fixture.stream.fileNumbers()));
    }

    /** What trimmed a log's first entries stands near its end, and may go with the damage. */
    @Test
    void logThatBeginsLateCanBeCutOffWhereItIsDamaged() {
        found(fixture);
        fillTo(fixture, 6);
        final long first = log().lastIndex();
        fillTo(fixture, 9);
        trim(fixture, first);
        log().trimming().dropTrimmed(Long.MAX_VALUE);
        final long base = log().baseIndex();
        assertTrue(base > 0);
        fixture.stream.flipBit(6, 8L * (fixture.stream.usedBytes(6) / 2));

        final DamagedLogException damage = assertThrows(DamagedLogException.class, fixture::recover);
        assertTrue(damage.lastIntactIndex() > base, damage.getMessage());
        fixture.stream.cutOff(damage.position());
        assertThrows(DamagedLogException.class, fixture::recover, "nothing there says that the begin was trimmed");

        final RecoveredLog cut = Recovery.recoverCut(fixture.stream.storedFiles(), LogFixture.IDENTITY)
                .withLostEntries();
        fixture.stream.reopen(cut);
        fixture.log = new ReplicaLog(fixture.stream, cut, LogFixture.IDENTITY);
        fixture.settle();
        fixture.start();
        assertEquals(base, log().baseIndex());
        assertEquals(damage.lastIntactIndex(), log().lastIndex());
        assertTrue(log().isBlank());
    }

    @Test
    void filesThatAreMissingThoughTheyWereNotTrimmedAreDamage() {
        found(fixture);
        fillTo(fixture, 6);
        fixture.settle();
        fixture.stream.deleteFile(1);

        final DamagedLogException damage = assertThrows(DamagedLogException.class, fixture::recover);
        assertTrue(damage.getMessage().contains("the start of the log is lost"), damage.getMessage());
        assertEquals(0, damage.lastIntactIndex(), "nothing there that others could make good");

        fixture.stream.deleteFile(3);
        assertThrows(DamagedLogException.class, fixture::recover);
    }

    /** A repair cuts the log off where the damage starts, and removing only the batch would hide the loss. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void logWhoseStartIsLostIsDamagedFromItsStartEvenIfItEndsInATornBatch(final int tornEntries) {
        found(fixture);
        fillTo(fixture, 4);
        fixture.settle();
        for (int i = 0; i < tornEntries; i++) {
            log().appendReplicated(LogFixture.batchEntry(log().lastIndex() + 1, 1, "torn"));
        }
        fixture.stream.deleteFile(1);

        final DamagedLogException damage = assertThrows(DamagedLogException.class, fixture::recover);

        assertTrue(damage.getMessage().contains("the start of the log is lost"), damage.getMessage());
        assertEquals(RecordStream.position(2, 0), damage.position());
        assertEquals(0, damage.lastIntactIndex());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void quickStartReportsALostFirstFileEvenIfTheNextOneReplacesSomeOfItsEntries(final int replaced) {
        found(fixture);
        while (fixture.stream.currentFile() < 2) {
            fixture.append("uncommitted");
        }
        final long firstOfSecondFile = log().lastIndex();
        log().persistHardState(2, 0, false);
        fixture.replicate(firstOfSecondFile - replaced, 2, "from the next leader");
        fillTo(fixture, 6);
        fixture.settle();
        final Supplier<RecoveredLog> quickStart =
                () -> Recovery.recover(fixture.stream.storedFiles(), LogFixture.IDENTITY, 2);
        assertEquals(4, quickStart.get().report().unread());
        fixture.stream.deleteFile(1);

        final DamagedLogException damage = assertThrows(DamagedLogException.class, quickStart::get);

        assertEquals(0, damage.lastIntactIndex(), damage.getMessage());
        assertEquals(assertThrows(DamagedLogException.class, fixture::recover).getMessage(), damage.getMessage());
    }

    @Test
    void missingFileBeforeAnEmptyOneIsDamageAndNoNewLog() {
        found(fixture);
        fillTo(fixture, 4);
        fixture.settle();
        fixture.stream.roll();
        fixture.stream.deleteFile(4);

        final DamagedLogException damage = assertThrows(DamagedLogException.class, fixture::recover);
        assertTrue(damage.getMessage().contains("a file is missing between"), damage.getMessage());
    }

    @Test
    void trimIsKnownThoughTheStateThatALaterHeaderNamesIsTornOff() {
        found(fixture);
        fillTo(fixture, 2);
        trim(fixture, 5);
        fillTo(fixture, 4);
        while (fixture.stream.currentFile() < 5) {
            fixture.append("not committed before the next file begins");
        }
        fixture.flush();
        final long lost = fixture.stream.lastSeq() + 1;
        log().onCommit(log().lastIndex());
        while (fixture.stream.currentFile() < 6) {
            fixture.append("not flushed");
        }
        fixture.stream.crash((seq, length) -> seq == lost ? 0 : length);

        fixture.start(2);

        assertEquals(5, log().firstIndex());
        assertTrue(fixture.report.unread() > 0, "the start is still a short one");
    }

    /** A record as a leader sends it: what its first file says of the log before it. */
    private static LogRecord begin(final LogFixture of) {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[1_000]);
        final LogRecord record =
                new LogRecord().wrap(bytes, 100, of.log.reader().copySnapshot(bytes, 100));
        assertTrue(record.isIntact(new Crc32c()));
        return record;
    }

    private LogFixture trimmedLeader() {
        found(fixture);
        fillTo(fixture, 6);
        trim(fixture, log().lastIndex());
        log().trimming().dropTrimmed(Long.MAX_VALUE);
        return fixture;
    }

    @Test
    void logBeginsAnewWithWhatALeadersLogBeginsWith() {
        final LogFixture leader = trimmedLeader();
        final long base = leader.log.baseIndex();
        for (final boolean isNew : new boolean[] {true, false}) {
            final LogFixture member = new LogFixture(FILE_BYTES);
            member.log.persistHardState(1, 0, isNew);
            if (!isNew) {
                member.append("what is given up");
            }

            member.log.installSnapshot(begin(leader));
            assertEquals(base, member.log.baseIndex());
            assertEquals(base, member.log.lastIndex());
            assertEquals(base, member.log.commitWatermark());
            assertEquals(base, member.log.lastClientIndex());
            assertEquals(5, member.log.clusterIdHigh());
            assertFalse(
                    member.log.trimming().dropTrimmed(Long.MAX_VALUE),
                    "nothing is deleted before the new log is on the disk");
            member.flush();
            assertTrue(member.log.trimming().dropTrimmed(Long.MAX_VALUE));
            assertEquals(2, member.stream.firstFile());

            member.replicate(base + 1, 1, "next");
            commitAll(member);
            member.settle();
            member.start();
            assertEquals(base, member.log.baseIndex());
            assertEquals("next", member.payloadAt(base + 1));
            assertEquals(isNew, member.log.isBlank());
        }
    }

    /** The member led at the founding, and died before anybody had its first entry. */
    @Test
    void logThatBeginsAnewGivesUpAClusterThatWasNeverFounded() {
        final LogFixture leader = trimmedLeader();
        final LogFixture member = new LogFixture(FILE_BYTES);
        member.log.persistHardState(1, 1, false);
        appendIdentity(member, new ClusterIdentity(8, 9, Membership.of(MEMBERS), Level.RETENTION));

        member.log.installSnapshot(begin(leader));
        assertEquals(5, member.log.clusterIdHigh());

        fillTo(member, 4);
        member.settle();
        member.start();
        assertEquals(5, member.log.clusterIdHigh());
    }

    /** The mistake: a start that reads the newest files takes the begin before them for one that was torn off. */
    @Test
    void beginIsFoundBeforeTheNewestFilesThoughNothingWasFlushedSince() {
        final LogFixture leader = trimmedLeader();
        final LogFixture member = new LogFixture(FILE_BYTES);
        member.log.persistHardState(1, 0, false);
        member.append("what is given up");
        member.log.installSnapshot(begin(leader));
        while (member.stream.currentFile() < 7) {
            member.replicate(member.log.lastIndex() + 1, 1, "next");
        }
        final long last = member.log.lastIndex();

        member.start(2);

        assertEquals(leader.log.baseIndex(), member.log.baseIndex());
        assertEquals(last, member.log.lastIndex());
    }

    /** The old log or the new one, whatever of the new file reached the disk. */
    @Test
    void crashWhileALogBeginsAnewLeavesOneOfTheTwoWhole() {
        final LogFixture leader = trimmedLeader();
        for (int survive = 0; survive <= 4; survive++) {
            final LogFixture member = new LogFixture(FILE_BYTES);
            member.log.persistHardState(1, 0, false);
            member.append("old");
            member.settle();
            final long flushed = member.stream.lastSeq();
            member.log.installSnapshot(begin(leader));
            final int records = survive;
            member.restart((seq, length) -> seq <= flushed + records ? length : 0);

            final boolean isAnew = member.log.baseIndex() > 0;
            assertEquals(survive >= 3, isAnew, "records that survived: " + survive);
            if (isAnew) {
                assertEquals(leader.log.baseIndex(), member.log.baseIndex());
                assertNull(member.payloadAt(leader.log.baseIndex() + 1));
                assertFalse(member.log.isBlank(), "whether a hard state survived or not");
            } else {
                assertEquals("old", member.payloadAt(1));
            }
        }
    }

    @Test
    void filesOfTheFirstLevelAreWrittenAsEver() {
        log().persistHardState(1, 1, false);
        fillTo(fixture, 4);
        fixture.settle();

        for (final int file : fixture.stream.fileNumbers()) {
            try (StoredFiles.Scan scan = fixture.stream.storedFiles().scan(file)) {
                final LogRecord record = new LogRecord();
                while (scan.next() == StoredFiles.Found.RECORD) {
                    record.wrap(scan.record(), 0, scan.record().capacity());
                    assertEquals(1, record.version());
                    assertTrue(record.kind() != RecordKind.FILE_STATE);
                    if (record.kind() == RecordKind.FILE_HEADER) {
                        assertEquals(116, record.length());
                        assertEquals(1, record.buffer().getInt(FileHeaderRecord.FORMAT_OFFSET, LITTLE_ENDIAN));
                    }
                }
            }
        }
    }
}
