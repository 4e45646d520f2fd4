package io.quorumlog.stream.cleaner;

import static io.quorumlog.command.stream.StreamModel.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.request.Errors;
import io.quorumlog.stream.index.StreamRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files are deleted up to the oldest live message, and no further. The cleaner can't move the {@link #LARGE} messages of
 * these tests, because {@code max-entry-bytes} is lowered after they were added.
 */
class StreamRetentionTest {
    private static final String FILLER = "APPEND " + "x".repeat(1950);
    /** A copy may exceed the setting by 2 KiB. */
    private static final String LARGE = "v".repeat(4000);

    private static final int LOWERED_ENTRY_BYTES = 1950;

    private final SingleMember member =
            new SingleMember(16 * 1024, SingleMember.SMALL_LIMITS.withStreams(1 << 20, 4, 2));

    /** Returns the index of the message, which has files of its own before and after it. */
    private long addBetweenFiles(final String request) {
        fillFiles(member.client);
        member.ask(request);
        long index = member.log.lastIndex();
        while (member.log.reader().next(new EntryCursor(index)).kind() != RecordKind.MESSAGE) {
            index--;
        }
        fillFiles(member.client);
        return index;
    }

    private static void fillFiles(final ReplicaClient client) {
        for (int i = 0; i < 20; i++) {
            client.ask(FILLER);
        }
    }

    private void lowerEntryLimit() {
        member.maxEntryBytes = LOWERED_ENTRY_BYTES;
        member.restart();
    }

    /** Returns the leader afterwards. */
    private static Member lowerEntryLimit(final ScriptedCluster cluster) {
        for (final Member each : cluster.members) {
            cluster.cutOff(each);
            each.maxEntryBytes = LOWERED_ENTRY_BYTES;
            each.restart();
        }
        cluster.connect(cluster.members);
        return cluster.leader(cluster.members);
    }

    private void trimAll() {
        member.number("TRIM " + (member.replica.commitIndex() + 1));
        member.idle(8);
    }

    private void assertLogStartsShortlyBefore(final long index) {
        final long base = member.log.baseIndex();
        assertTrue(base < index && base > index - 15, base + ", " + index);
    }

    @ParameterizedTest
    @ValueSource(strings = {"XTRIM a MAXLEN 4", "XDEL a 1", "XADD a MINID 2 6 f v"})
    void deletionStopsAtTheOldestLiveMessage(final String removal) {
        final long first = addBetweenFiles("XADD a 1 f " + LARGE);
        final long second = addBetweenFiles("XADD a 2 f " + LARGE);
        lowerEntryLimit();
        member.ask("XADD a 3 f v", "XADD a 4 f v", "XADD a 5 f v");
        trimAll();

        assertLogStartsShortlyBefore(first);
        assertTrue(member.ask("STATUS").contains(" kept_for:streams "));
        member.assertError("TRIMMED", "READ " + first);
        member.assertError("TRIMMED", "READ " + first + " ALL");
        member.restart();
        assertEquals("*1 " + message("1-0", LARGE), member.ask("XRANGE a - + COUNT 1"));

        member.ask(removal);
        member.idle(3);
        assertLogStartsShortlyBefore(second);
        member.restart();
        assertEquals("*1 " + message("2-0", LARGE), member.ask("XRANGE a 1 + COUNT 1"));
    }

    @Test
    void emptyStreamKeepsItsLastIdButNoFile() {
        member.ask("XADD a MAXLEN 0 7 f v");
        for (int round = 0; round < 2; round++) {
            fillFiles(member.client);
            final long last = member.number(FILLER);
            trimAll();
            assertTrue(member.log.baseIndex() >= last, "round " + round);
        }
        member.restart();
        member.assertError("ERR The ID specified in XADD is equal or smaller", "XADD a 7 f v");
    }

    @Test
    void filesStayUnderAReplyThatHasStarted() {
        final long first = addBetweenFiles("XADD a 1 f " + "x".repeat(3000));
        final String whole = member.ask("XRANGE a - +");
        final ReplicaClient reader = member.connect();

        reader.mayHoldFiles = true;
        reader.acceptUpTo(1);
        reader.send("XRANGE a - +");
        member.idle(1);
        member.number("DEL a");
        trimAll();
        assertTrue(member.log.baseIndex() < first);

        reader.acceptUpTo(Long.MAX_VALUE);
        reader.await();
        assertEquals(whole, reader.replies());
        member.idle(1);
        assertTrue(member.log.baseIndex() > first);
    }

    @Test
    void cleanupAfterATrimLeavesLaterMessagesInAll() {
        final long last = member.number(FILLER);
        member.ask("XADD a 1 f v");
        member.number("TRIM " + (last + 1));
        member.idle(20);
        assertTrue(member.ask("READ " + member.log.firstIndex() + " ALL").endsWith(" $1 a $3 1-0"));
    }

    @Test
    void deletionThatIsReplacedReleasesNothing() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        cluster.leader(cluster.members).ask("XADD a 1 f " + LARGE);
        final Member leader = lowerEntryLimit(cluster);
        fillFiles(leader.client);
        leader.ask("XADD b 1 f v", "TRIM " + (leader.replica.commitIndex() + 1));
        cluster.run(900);
        final long needed = leader.log.neededFrom();
        cluster.cutOff(leader);
        leader.client.send("DEL a");
        cluster.await("an uncommitted release", () -> leader.log.neededFrom() > needed);
        final Member successor = cluster.leader(cluster.except(leader));
        cluster.connect(cluster.members);
        leader.client.await();
        assertTrue(leader.client.replies().startsWith("-"));
        cluster.run(100);

        assertEquals("+OK", successor.ask("TRANSFER " + leader.id));
        cluster.run(3000);
        for (final Member each : cluster.members) {
            assertEquals("*1 " + message("1-0", LARGE), each.ask("XRANGE a - +"));
        }
    }

    @Test
    void wipedMemberIsNotReadyWhileItsTableNamesMessagesThatItLacks() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        cluster.leader(cluster.members).ask("XADD a 1 f " + LARGE);
        final Member leader = lowerEntryLimit(cluster);
        final long old = leader.log.lastIndex();
        fillFiles(leader.client);
        leader.ask("XADD b 1 f v", "TRIM " + (leader.replica.commitIndex() + 1));
        cluster.run(2000);
        // More than a frame, so that the member gets a whole checkpoint before the deletion.
        IntStream.range(0, 10).forEach(i -> fillFiles(leader.client));
        leader.ask("XADD a MAXLEN 1 2 f new");
        final long deletion = leader.log.lastIndex();
        cluster.await("the deletion of files", () -> leader.log.baseIndex() > old);

        final Member follower = cluster.except(leader).get(0);
        cluster.cutOff(follower);
        final Member wiped = cluster.wipe(follower);
        final boolean[] wasEarly = {false};
        wiped.afterFrame = () -> {
            while (wiped.replica.table().isLoading()) {
                wiped.replica.table().onIteration();
            }
            if (wiped.replica.table().rows().count(StreamRow.TYPE) == 2 && wiped.log.lastIndex() < deletion) {
                wasEarly[0] = true;
                assertFalse(wiped.replica.table().isReady());
            }
        };
        cluster.connect(cluster.members);
        cluster.await("the catch-up", () -> wiped.replica.commitIndex() >= deletion);

        assertTrue(wasEarly[0]);
        assertEquals("*1 " + message("2-0", "new"), wiped.ask("XRANGE a - +"));
    }

    @Test
    void nearlyFullDiskRefusesMessagesUntilThoseThatKeepItsFilesAreRemoved() {
        final long index = addBetweenFiles("XADD a 1 f " + LARGE);
        lowerEntryLimit();
        member.disk.free = 500 << 20;
        member.idle(1);
        assertEquals("$3 1-0", member.ask("XADD b MAXLEN 0 1 f v"));

        trimAll();
        // Too little for messages, but enough for plain entries.
        member.disk.free = 240 << 20;
        member.assertError(Errors.REDIS_OOM + "a member's disk is nearly full", "XADD b 2 f v");
        member.idle(60);
        assertTrue(member.notices.stream().anyMatch(line -> line.contains("hold live messages")));
        member.number(FILLER);

        assertEquals(1, member.number("XTRIM a MAXLEN 0"));
        member.idle(3);
        assertTrue(member.log.baseIndex() > index);
        member.disk.free = 260 << 20;
        assertEquals("$3 2-0", member.ask("XADD b 2 f v"));
    }

    @Test
    void messageWaitsForSpaceAtTheEndOfTheDisk() {
        member.disk.free = 100 << 20;
        member.idle(1);
        member.client.send("XADD a 1 f v");
        member.idle(1);
        assertEquals("", member.client.replies());

        member.disk.low(false);
        member.client.await();
        assertEquals("$3 1-0", member.client.replies());

        member.disk.free = 100 << 20;
        member.idle(1);
        member.assertError(Errors.REDIS_OOM + "a member's disk is nearly full", "XADD a 2 f v");
        assertEquals(1, member.number("DEL a"));
    }

    @Test
    void expiryPausesForAnHourAfterAClockJump() {
        member.ask("XADD a 1 f v", "EXPIRE a 86400");
        member.clockJumpMs = 2 * 86_400_000;
        assertEquals(1, member.number("XLEN a"));
        member.idle(3590);
        assertEquals(1, member.number("DBSIZE"));
        member.idle(15);
        assertEquals(0, member.number("DBSIZE"));
    }

    @Test
    void correctedClockExpiresStreamsOnTime() {
        member.ask("XADD a 1 f v", "EXPIRE a 86400");
        member.clockJumpMs = 365 * 86_400_000L;
        member.number(FILLER);
        member.clockJumpMs = 0;
        member.idle(3610);
        member.ask("XADD b 1 f v", "EXPIRE b 1");
        member.idle(3);
        assertEquals(":1 :0", member.ask("EXISTS a", "EXISTS b"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void idleLogStopsGrowingAfterATrim(final int keptMessages) {
        for (int i = 0; i < 500; i++) {
            member.ask("XADD " + "s".repeat(100) + i + " MAXLEN " + keptMessages + " 1 f v");
        }
        final long last = member.number(FILLER);
        member.number("EXPIRE " + "s".repeat(100) + "0 99999");
        member.number("TRIM " + (last + 1));
        IntStream.range(0, 30_000).forEach(ms -> member.iterate());
        final long settled = member.log.lastIndex();
        IntStream.range(0, 30_000).forEach(ms -> member.iterate());
        assertEquals(settled, member.log.lastIndex());
    }

    @Test
    void logThatIsCutOffKeepsTheMessagesWhoseFilesRemain() {
        final long[] indexes = new long[201];
        for (int i = 1; i <= 200; i++) {
            indexes[i] = member.log.lastIndex();
            member.ask("XADD a MAXLEN 100 " + i + " f " + "x".repeat(1000), "XDEL a " + (i % 9 == 0 ? i - 7 : 0));
            if (i % 10 == 0) {
                // Shortly before the oldest live message, so that the cleaner moves none.
                member.ask("XADD b MAXLEN 1 " + i + " f v", "TRIM " + indexes[Math.max(1, i - 114)]);
                member.idle(2);
            }
        }
        final int file = member.stream.fileNumbers()[member.stream.fileNumbers().length - 3];
        member.restartCutOff(RecordStream.position(file, member.stream.usedBytes(file) / 2));

        final List<Long> onDisk = new ArrayList<>();
        for (long index = member.log.baseIndex() + 1; index <= member.log.lastIndex(); index++) {
            final LogRecord entry = member.log.reader().next(new EntryCursor(index));
            if (entry.kind() == RecordKind.MESSAGE && entry.length() > 1000) {
                onDisk.add(MessageEntry.ms(entry));
            }
        }
        final long newest = onDisk.get(onDisk.size() - 1);
        onDisk.removeIf(id -> (id + 7) % 9 == 0 && id + 7 <= newest);
        assertTrue(onDisk.size() > 30, onDisk::toString);
        for (int start = 0; start < 2; start++) {
            final List<Long> served = Pattern.compile(" (\\d+)-0 ")
                    .matcher(member.ask("XRANGE a - +"))
                    .results()
                    .map(match -> Long.valueOf(match.group(1)))
                    .toList();
            assertEquals(onDisk, served);
            assertEquals(1, member.number("XLEN b"));
            member.restart();
        }
        assertEquals(1, Collections.frequency(member.notices, "MISSING"));
    }

    @Test
    void messagesMayFillTheDiskUntilRetentionStarts() {
        member.retained = new Retained(0, 0, 100 << 20);
        member.restart();
        member.disk.free = 110 << 20;
        member.idle(1);
        assertEquals("$3 1-0", member.ask("XADD a 1 f v"));
    }
}
