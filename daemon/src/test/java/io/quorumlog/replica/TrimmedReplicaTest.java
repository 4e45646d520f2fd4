package io.quorumlog.replica;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.ClientInfo;
import io.quorumlog.codec.record.Level;
import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.raft.Membership;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.session.ClientSession;
import io.quorumlog.warmup.FakeAddresses;
import java.util.ArrayList;
import java.util.List;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients get of a member, alone in its cluster, that trims its log and deletes the files. */
class TrimmedReplicaTest {
    private static final int FILE_BYTES = 4 * 1024;
    private static final int ENTRIES = 200;
    private static final int IN_THE_MIDDLE = 150;
    private static final long HEARTBEAT_NS = 50_000_000;
    private static final long FIRST_WALL_MS = 1_700_000_000_000L;

    private final MemoryRecordStream stream = new MemoryRecordStream(FILE_BYTES);
    private ReplicaLog log;
    private Replica replica;
    private Client client;
    private long nowNs;
    private long leapMs;
    private final FakeDisk disk = new FakeDisk();
    private final List<String> notices = new ArrayList<>();
    private Retained retained = new Retained(0, 3_600_000, FakeDisk.WANTED_FREE_BYTES);

    private void start(final int maxLevel) {
        final NodeIdentity identity = new NodeIdentity(1, Membership.of(1));
        final RecoveredLog recovered = Recovery.recover(stream.storedFiles(), identity);
        stream.reopen(recovered);
        log = new ReplicaLog(stream, recovered, identity);
        replica = new Replica(
                new ReplicaConfig(
                        1,
                        Membership.of(1),
                        new FakeAddresses(),
                        HEARTBEAT_NS,
                        6 * HEARTBEAT_NS,
                        12 * HEARTBEAT_NS,
                        1024,
                        maxLevel,
                        retained,
                        7,
                        7,
                        "test",
                        "fsync"),
                log,
                new NoPeers(),
                bound -> 0,
                new NoEnvironment(true, disk, notices).parts(),
                null,
                nowNs);
        turns(20);
        assertTrue(replica.isLeader());
        client = new Client();
    }

    private void turns(final int count) {
        for (int i = 0; i < count; i++) {
            nowNs += HEARTBEAT_NS;
            replica.time(nowNs, FIRST_WALL_MS + leapMs + nowNs / 1_000_000);
            replica.fireTimers();
            replica.sendPending();
            stream.flushed(stream.lastSeq());
            replica.onDurable(stream.lastSeq(), stream.lastSeq());
            replica.answerClients();
        }
    }

    /** Appends until there are so many entries, the cluster's first one counted. */
    private void append() {
        while (log.lastIndex() < ENTRIES) {
            client.ask("APPEND entry " + (log.lastIndex() + 1) + " of " + ENTRIES + " ".repeat(80));
        }
    }

    private String status(final String key) {
        final String status = client.ask("STATUS");
        final int from = status.indexOf("\r\n" + key + ":") + key.length() + 3;
        return status.substring(from, status.indexOf("\r\n", from));
    }

    /** A reader of the files depends on this. Each append postpones the mark of an idle log. */
    @Test
    void commitIndexReachesTheFilesWhileAppendsKeepComing() {
        start(Level.NEWEST);
        final long before = log.lastIndex();

        for (int i = 0; i < 5; i++) {
            client.send("APPEND x");
            replica.sendPending();
            nowNs -= HEARTBEAT_NS / 2; // Half a turn passes, which is less than the log must be idle for a mark.
            turns(1);
        }

        final NodeIdentity identity = new NodeIdentity(1, Membership.of(1));
        final long written =
                Recovery.recover(stream.storedFiles(), identity).takeState().commitIndex();
        assertTrue(written > before, "commit index " + written + " in the files");
    }

    /** The newest trim is then never the one that the files show as committed. */
    @Test
    void filesAreDeletedWhileTrimsKeepComing() {
        start(Level.NEWEST);
        for (int i = 0; i < 1000; i++) {
            client.send("TRIM " + log.commitWatermark());
            client.send("APPEND " + "x".repeat(100));
            nowNs -= HEARTBEAT_NS - 1_000_000; // A turn takes a millisecond.
            turns(1);
        }
        assertTrue(log.baseIndex() > log.lastIndex() / 2, log.baseIndex() + " of " + log.lastIndex() + " are deleted");
    }

    @Test
    void lastAndConditionsHoldAsIfNothingHadBeenTrimmed() {
        start(Level.NEWEST);
        append();

        assertEquals(":" + IN_THE_MIDDLE, client.ask("TRIM " + IN_THE_MIDDLE));
        turns(10);
        assertTrue(log.baseIndex() > 0, "no file was deleted");
        assertEquals(":" + ENTRIES, client.ask("LAST"));

        while (log.baseIndex() < ENTRIES) { // until not even the last client entry's file is there
            final String all = Long.toString(log.lastIndex() + 1);
            assertEquals(":" + all, client.ask("TRIM " + all));
            turns(4);
            assertTrue(log.lastIndex() < 10 * ENTRIES, "no file is deleted");
        }
        for (int start = 0; start < 2; start++) {
            assertEquals(":" + ENTRIES, client.ask("LAST"));
            assertEquals("-CONFLICT last is " + ENTRIES, client.ask("APPENDIF 0 x"));
            assertTrue(client.ask("READ " + ENTRIES).startsWith("-TRIMMED " + log.firstIndex() + " entries below "));
            assertEquals("*0", client.ask("READ 0"));
            start(Level.NEWEST);
        }
        final long next = log.lastIndex() + 1;
        assertEquals(":" + next, client.ask("APPENDIF " + ENTRIES + " x"));
        assertEquals(":" + next, client.ask("LAST"));
    }

    @Test
    void statusTellsWhatIsThere() {
        start(Level.NEWEST);
        assertEquals("", status("first_timestamp_ms"));
        append();
        final long firstMs = Long.parseLong(status("first_timestamp_ms"));
        client.ask("TRIM " + IN_THE_MIDDLE);

        assertEquals(Integer.toString(IN_THE_MIDDLE), status("first_index"));
        final String entry = client.ask("READ " + IN_THE_MIDDLE + " COUNT 1");
        assertTrue(entry.contains("\r\n:" + status("first_timestamp_ms") + "\r\n"), entry);
        assertTrue(Long.parseLong(status("first_timestamp_ms")) > firstMs);
        assertEquals(Integer.toString(Level.NEWEST), status("level"));
        assertEquals("3600000", status("retain_ms"));
        assertEquals("", status("kept_for"));
    }

    /** The mistake: each client asks for STATUS when it connects, and the node stops for a damaged file nobody reads. */
    @Test
    void damagedFirstEntryHarmsNobodyWhoAsksForStatus() {
        start(Level.NEWEST);
        append();
        client.ask("TRIM 2");
        stream.zero(1, MemoryRecordStream.FIRST_OFFSET, FILE_BYTES);

        assertEquals("", status("first_timestamp_ms"));
    }

    @Test
    void replyUnderWayKeepsItsFilesAndAClientThatTakesNothingIsCutOff() {
        start(Level.NEWEST);
        append();
        final Client reader = new Client();
        reader.hasRoom = false;
        reader.send("READ 2 COUNT 100");

        client.ask("TRIM " + IN_THE_MIDDLE);
        turns(10);
        assertEquals(0, log.baseIndex());
        assertEquals("reader", status("kept_for"));
        assertTrue(reader.isWatched, "nobody has asked whether the client takes anything");

        reader.hasRoom = true;
        reader.session.onProgress();
        assertTrue(reader.replies().startsWith("*100\r\n*4\r\n:2\r\n"));
        turns(3);
        assertTrue(log.baseIndex() > 0);
        assertEquals("", status("kept_for"));
    }

    @Test
    void readerKeepsNoFileOnAShortDisk() {
        start(Level.NEWEST);
        append();
        final Client reader = new Client();
        reader.hasRoom = false;
        reader.send("READ 2 COUNT 100");

        disk.low(true);
        turns(20);

        assertTrue(log.baseIndex() > 0);
        assertEquals(1, replica.sessions().openCount());
    }

    /** The mistake: the first file is trimmed, can't go without the second, and the disk fills meanwhile. */
    @Test
    void filesOfTheFirstLevelGoTogetherOnAShortDisk() {
        start(Level.FIRST);
        append();
        start(Level.NEWEST);
        disk.low(true);
        turns(20);
        assertEquals(1, log.firstIndex(), "no file could be deleted yet");

        disk.low(false);
        client.ask("TRIM " + IN_THE_MIDDLE);
        turns(10);
        assertEquals("later files", status("kept_for"));
        final int newest = stream.currentFile();
        while (stream.currentFile() < newest + 2) {
            client.ask("APPEND " + "x".repeat(100));
        }
        disk.low(true);
        turns(20);

        assertEquals(newest + 1, stream.firstFile());
    }

    private void seconds(final int seconds) {
        turns(20 * seconds);
    }

    private void assertNotice(final String text) {
        assertTrue(notices.stream().anyMatch(notice -> notice.contains(text)), notices::toString);
    }

    @Test
    void trimOfEverythingDeletesTheCurrentFileAlthoughAnAppendFollows() {
        start(Level.NEWEST);
        client.ask("APPEND secret");
        client.send("TRIM 3");
        client.ask("APPEND harmless");
        turns(10);

        assertEquals(2, log.baseIndex());
        assertEquals("no", status("trimmed_data_on_disk"));
        assertNotice("INFO trim from=1 to=2 cause=command member=1 trims=1");
        assertTrue(client.ask("EVENTS").contains("trim from=1 to=2 cause=command"));
    }

    @Test
    void trimAfterTheLastClientEntryDeletesItsFileAndThenTheLogIsIdle() {
        start(Level.NEWEST);
        client.ask("APPEND secret");
        start(Level.NEWEST); // The new leader's entry follows the secret.
        client.ask("TRIM 3");
        assertEquals("yes", status("trimmed_data_on_disk"));

        seconds(10);
        assertEquals("no", status("trimmed_data_on_disk"));
        final long last = log.lastIndex();
        seconds(60);
        assertEquals(last, log.lastIndex());
    }

    @Test
    void rapidTrimsShareFilesAndLogLinesAndLeaveNothingOnDisk() {
        start(Level.NEWEST);
        for (int i = 0; i < 30; i++) {
            client.ask("APPEND secret");
            client.ask("TRIM " + (log.lastIndex() + 1));
        }
        final long lastSecret = log.lastClientIndex();
        assertTrue(stream.currentFile() <= 8, "files: " + stream.currentFile());
        assertEquals(10, notices.size(), notices::toString);

        seconds(60);
        assertEquals("no", status("trimmed_data_on_disk"));
        assertNotice("to=" + lastSecret + " cause=command member=1 trims=20");
    }

    @Test
    void readerThatKeepsReadingSlowlyHoldsTrimmedFilesForLessThanAMinute() {
        start(Level.NEWEST);
        append();
        final Client reader = new Client();
        reader.hasRoom = false;
        reader.send("READ 2 COUNT 100");
        client.ask("TRIM " + IN_THE_MIDDLE);

        seconds(55);
        assertTrue(log.baseIndex() > 0);
    }

    @Test
    void slowLogExpiresWithinTenSecondsAndItsFilesWithinTheRetentionTime() {
        retained = new Retained(0, 60_000, 0);
        start(Level.NEWEST);
        for (int i = 0; i < 120; i++) {
            client.ask("APPEND x");
            seconds(2);
            final long nowMs = FIRST_WALL_MS + nowNs / 1_000_000;
            assertTrue(nowMs - log.reader().timestampMs(log.nextClientIndex(log.firstIndex())) <= 70_000);
            assertTrue(nowMs - log.reader().timestampMs(log.nextClientIndex(log.baseIndex() + 1)) <= 120_000);
            assertTrue(log.firstIndex() == 1
                    || log.firstIndex() == log.baseIndex() + 1
                    || nowMs - log.reader().timestampMs(log.lastClientIndexAtMost(log.firstIndex() - 1)) > 60_000);
        }
        assertNotice("cause=retain-ms member=1");

        seconds(80);
        assertEquals("*0", client.ask("READ 0"));
        assertEquals("no", status("trimmed_data_on_disk"));
    }

    @Test
    void clockJumpDuringARestartExpiresEntriesOnlyAtABoundedRate() {
        retained = new Retained(0, 86_400_000, 0);
        start(Level.NEWEST);
        append();
        leapMs = 365 * 86_400_000L;
        start(Level.NEWEST);

        seconds(300);
        assertEquals(1, log.firstIndex());
        seconds(300);
        assertTrue(log.firstIndex() > ENTRIES, "a day at 200 times the speed takes 432 s");
    }

    @Test
    void nearlyFullDiskDeletesTheFilesOfTheFirstFormatAtTheLastMoment() {
        retained = new Retained(3 * FILE_BYTES, 0, 0);
        start(Level.FIRST);
        append();
        start(Level.NEWEST);
        disk.free = 500_000_000;
        seconds(1);
        assertEquals(0, log.baseIndex(), "entries within the limit are deleted only at the last moment");
        disk.free = 1;
        seconds(1);
        assertTrue(log.bytes() <= 3 * FILE_BYTES, "bytes: " + log.bytes());
    }

    @ParameterizedTest
    @ValueSource(longs = {FakeDisk.TOTAL_BYTES + 1, FakeDisk.TOTAL_BYTES * 3 / 4})
    void freeBytesThatTheDiskCannotMeetDeleteNothing(final long freeBytes) {
        retained = new Retained(0, 0, freeBytes);
        start(Level.NEWEST);
        append();
        seconds(3);

        assertEquals(1, log.firstIndex());
        assertNotice("ERROR retain-free-bytes=" + freeBytes + " can't be met");
        assertEquals("0", status("effective_retain_free_bytes"));
    }

    @Test
    void memberOnAFullDiskTrimsABacklog() {
        retained = Retained.ALL;
        start(Level.NEWEST);
        for (int i = 0; i < 8; i++) {
            client.ask("APPEND x");
            leapMs += 3_600_000;
        }
        retained = new Retained(0, 60_000, 0);
        start(Level.NEWEST);
        disk.isUsingReserve = true;

        seconds(15);
        assertTrue(log.firstIndex() > 5);
    }

    @Test
    void clockThatLeapsIsNamedWhereFilesWouldGoByAge() {
        start(Level.NEWEST);
        assertEquals("", status("kept_for"));
        leapMs = FIRST_WALL_MS;
        turns(10);

        assertEquals("clock", status("kept_for"));
    }

    /** A client whose socket takes all, or nothing. */
    private final class Client implements ReplyOutput {
        private final UnsafeBuffer claimed = new UnsafeBuffer(new byte[MAX_CLAIM_BYTES]);
        private final StringBuilder queued = new StringBuilder();
        private final ClientSession session = replica.sessions().open(this, new ClientInfo("client", true, null));
        private boolean hasRoom = true;
        private boolean isWatched;

        private void send(final String line) {
            final UnsafeBuffer input = new UnsafeBuffer((line + "\n").getBytes(US_ASCII));
            assertEquals(input.capacity(), session.onInput(input, 0, input.capacity()), line);
        }

        private String ask(final String line) {
            send(line);
            turns(2);
            return replies().stripTrailing();
        }

        private String replies() {
            final String replies = queued.toString();
            queued.setLength(0);
            return replies;
        }

        @Override
        public MutableDirectBuffer claim(final int length) {
            return claimed;
        }

        @Override
        public int claimedOffset() {
            return 0;
        }

        @Override
        public void commit(final int length) {
            queued.append(claimed.getStringWithoutLengthAscii(0, length));
        }

        @Override
        public int room() {
            return hasRoom ? MAX_CLAIM_BYTES : 0;
        }

        @Override
        public boolean isOverfull() {
            return false;
        }

        @Override
        public void cutOff(final boolean isUrgent) {
            isWatched = true;
            if (isUrgent) {
                session.close();
            }
        }

        @Override
        public void onSessionReady() {
            // All that is sent is taken at once.
        }
    }
}
