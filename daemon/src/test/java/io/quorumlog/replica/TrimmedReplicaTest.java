package io.quorumlog.replica;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.NodeIdentity;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.Recovery;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.session.ClientSession;
import io.quorumlog.session.ReplyOutput;
import io.quorumlog.session.Visitor;
import java.util.List;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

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
    private boolean isDiskShort;

    private void start(final int maxLevel) {
        final NodeIdentity identity = new NodeIdentity(1, new int[] {1});
        final RecoveredLog recovered = Recovery.recover(stream.storedFiles(), identity);
        stream.reopen(recovered);
        log = new ReplicaLog(stream, recovered, identity);
        replica = new Replica(
                new ReplicaConfig(
                        1,
                        List.of(new ReplicaConfig.Member(1, "a:1", "a:2")),
                        HEARTBEAT_NS,
                        6 * HEARTBEAT_NS,
                        12 * HEARTBEAT_NS,
                        1024,
                        maxLevel,
                        ReplicaConfig.LEVEL_PROBATION_NS,
                        new ReplicaConfig.Retained(0, 3_600_000, 0),
                        7,
                        7,
                        "test",
                        "fsync"),
                log,
                new Nowhere(),
                bound -> 0,
                new NoSurroundings(true, () -> isDiskShort),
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
        assertEquals("2", status("level"));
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

        isDiskShort = true;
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
        assertEquals("level, until LEVEL 2", status("kept_for"));
        client.ask("LEVEL 2");
        isDiskShort = true;
        turns(20);
        assertEquals(1, log.firstIndex(), "no file could be deleted yet");

        isDiskShort = false;
        client.ask("TRIM " + IN_THE_MIDDLE);
        turns(10);
        assertEquals("later files", status("kept_for"));
        final int newest = stream.currentFile();
        while (stream.currentFile() < newest + 2) {
            client.ask("APPEND " + "x".repeat(100));
        }
        isDiskShort = true;
        turns(20);

        assertEquals(newest + 1, stream.firstFile());
    }

    @Test
    void clockThatLeapsIsNamedWhereFilesWouldGoByAge() {
        start(Level.NEWEST);
        assertEquals("", status("kept_for"));
        leapMs = FIRST_WALL_MS;
        turns(10);

        assertEquals("clock", status("kept_for"));
    }

    @Test
    void levelIsRaisedByACommandAndTrimWorksThen() {
        start(Level.FIRST);
        append();
        assertEquals("-ERR the cluster is of level 1, TRIM needs 2: member 1 speaks only 1", client.ask("TRIM 5"));

        start(Level.NEWEST);
        assertEquals("*2\r\n:1\r\n:2", client.ask("LEVEL"));
        assertEquals(
                "-ERR the cluster is of level 1, TRIM needs 2: it rises by itself in 24 h; LEVEL 2 raises it at once",
                client.ask("TRIM 5"));
        assertEquals(86_400_000 - 1_000, Long.parseLong(status("level_rises_in_ms")), 1_000);
        final String raised = client.ask("LEVEL 2");
        assertEquals(":" + log.lastIndex(), raised);
        assertEquals(raised, client.ask("LEVEL 2"), "the entry that has raised it");
        assertEquals("*2\r\n:2\r\n:2", client.ask("LEVEL"));
        assertEquals("", status("level_rises_in_ms"));
        assertEquals(":5", client.ask("TRIM 5"));
    }

    /** A client whose socket takes all, or nothing. */
    private final class Client implements ReplyOutput {
        private final UnsafeBuffer claimed = new UnsafeBuffer(new byte[MAX_CLAIM_BYTES]);
        private final StringBuilder queued = new StringBuilder();
        private final ClientSession session = replica.sessions().open(this, new Visitor("client", true, null));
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

    /** There is no other member. */
    private static final class Nowhere implements PeerTransport {
        @Override
        public MutableDirectBuffer claim(final int member, final int maxLength) {
            return null;
        }

        @Override
        public int claimedOffset() {
            throw new AssertionError("nothing was claimed");
        }

        @Override
        public void commit(final int length) {
            throw new AssertionError("nothing was claimed");
        }
    }
}
