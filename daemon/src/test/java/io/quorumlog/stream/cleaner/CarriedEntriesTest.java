package io.quorumlog.stream.cleaner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.Retained;
import io.quorumlog.replica.ReadEntry;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plain entries on one member, after their files are deleted. The simulation covers failovers, snapshots and recoveries. */
class CarriedEntriesTest {
    private static final int FILE_BYTES = 64 * 1024;
    private static final int RUN_BYTES = 1000;
    private static final int CARRY_AFTER_SECONDS = 30;
    private static final TableLimits LIMITS =
            TableLimits.DEFAULT.withStreams(1 << 20, 3, 128).withCarrying(RUN_BYTES, CARRY_AFTER_SECONDS * 1000);

    private SingleMember member = new SingleMember(FILE_BYTES, LIMITS);

    private void addGarbage(final int files) {
        for (final int end = member.log.newestFile() + files; member.log.newestFile() < end; ) {
            assertFalse(member.ask("XADD jobs MAXLEN 1 * f " + "v".repeat(2000)).startsWith("-"));
        }
    }

    /** Appends entries of many sizes, among them some of several pieces, and returns the whole log. */
    private List<ReadEntry> appendMixed() {
        for (int i = 0; i < 60; i++) {
            member.number("APPEND e" + i + "x".repeat(i % 20 == 7 ? 5 * RUN_BYTES + i : i * 7));
            member.stall(10);
        }
        return ReadEntry.readAll(member.client);
    }

    /** Has all entries carried, and their files deleted. */
    private void carryAll() {
        final long lastPlain = member.log.lastClientIndex();
        addGarbage(2);
        final String close = "ERASE CLOSE " + member.log.lastIndex();
        member.ask(close);
        member.idle(1);
        member.number("TRIM " + member.number(close) + " KEEP");
        member.idle(10);
        assertTrue(member.log.baseIndex() >= lastPlain, "the files are still there");
    }

    private String status(final String key) {
        return member.ask("STATUS").replaceAll(".* " + key + ":([^:]*) \\S+:.*", "$1");
    }

    private boolean isOnDisk(final String text) {
        return IntStream.of(member.stream.storedFiles().numbers())
                .anyMatch(file -> new String(member.stream.bytes(file).byteArray(), ISO_8859_1).contains(text));
    }

    private static String reply(final ReadEntry entry) {
        return "*4 :" + entry.index() + " :" + entry.term() + " :" + entry.timestampMs() + " $"
                + entry.payload().length() + " " + entry.payload();
    }

    @Test
    void compactionPassesOldEntriesButNotYoungOnes() {
        final List<ReadEntry> entries = appendMixed();
        member.ask("COMPACTION on");
        addGarbage(10);
        member.idle(5);
        assertEquals(0, member.log.baseIndex());

        member.idle(CARRY_AFTER_SECONDS);
        assertTrue(member.log.bytes() < 4 * FILE_BYTES, member.log.bytes() + " bytes");
        assertEquals(entries, ReadEntry.readAll(member.client));

        addGarbage(10);
        member.idle(5);
        member.restart();
        assertTrue(member.log.bytes() < 4 * FILE_BYTES, member.log.bytes() + " bytes");
        assertEquals(entries, ReadEntry.readAll(member.client));
    }

    @Test
    void logOfOnlyPlainEntriesIsNotCopied() {
        member.ask("COMPACTION on");
        member.disk.free = 1 << 30;
        final long writer = member.register("WRITER");
        for (int i = 1; member.log.newestFile() < 8; i++) {
            member.number("APPENDONCE " + writer + " " + i + " x");
        }
        member.idle(2 * CARRY_AFTER_SECONDS);
        assertEquals(0, member.count(RecordKind.COPY));

        // The index of a closed file does not say whether the file has messages.
        member.restart();
        member.idle(2 * CARRY_AFTER_SECONDS);
        assertEquals(0, member.count(RecordKind.COPY));
    }

    @Test
    void everyEntryIsFoundByIndexAndByTime() {
        final List<ReadEntry> entries = appendMixed();
        carryAll();
        member.stream.dropPageCache();

        for (final ReadEntry entry : entries) {
            assertEquals("*1 " + reply(entry), member.ask("READ " + entry.index() + " COUNT 1"));
            assertEquals("*1 " + reply(entry), member.ask("READ @" + entry.timestampMs() + " COUNT 1"));
        }
        assertEquals(Long.toString(entries.get(0).timestampMs()), status("first_timestamp_ms"));
    }

    @Test
    void slowTailGetsEachEntryOnceWhileItsFilesAreDeleted() {
        final List<ReadEntry> entries = appendMixed();
        final ReplicaClient tail = member.connect();
        tail.acceptUpTo(2500);
        tail.send("TAIL 0");
        member.iterate();
        carryAll();
        for (int bytes = 2500; bytes < 50_000; bytes += 333) {
            tail.acceptUpTo(bytes);
            member.iterate();
        }

        assertEquals(
                "+OK "
                        + String.join(
                                " ",
                                entries.stream().map(CarriedEntriesTest::reply).toList()),
                tail.replies());
    }

    @Test
    void streamOfRunsIsHiddenAndSurvivesFlushall() {
        final List<ReadEntry> entries = appendMixed();
        carryAll();
        assertEquals(":1 :0", member.ask("DBSIZE", "XLEN "));
        assertEquals("*2 $1 0 *1 $4 jobs", member.ask("SCAN 0"));

        assertEquals("+OK :0", member.ask("FLUSHALL", "DBSIZE"));
        assertEquals("+OK +QUEUED *1 +OK", member.ask("MULTI", "FLUSHALL", "EXEC"));
        member.number("TRIM " + (member.log.lastIndex() + 1) + " KEEP");
        member.idle(10);
        member.restart();
        assertEquals(entries, ReadEntry.readAll(member.client));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 7, 8, 59})
    void trimDeletesCarriedEntriesAndCleaningErasesThem(final int kept) {
        final List<ReadEntry> entries = appendMixed();
        carryAll();
        assertEquals("no", status("trimmed_data_on_disk"));

        final long first = entries.get(kept).index();
        assertEquals(first, member.number("TRIM " + first));
        assertEquals(Long.toString(first), status("first_plain_index"));
        member.assertError("TRIMMED " + first + " ", "READ " + (first - 1));
        assertEquals(entries.subList(kept, entries.size()), ReadEntry.readAll(member.client));
        assertEquals("yes", status("trimmed_data_on_disk"));

        carryAll();
        assertFalse(isOnDisk(entries.get(kept - 1).payload().substring(0, 8)));
        assertEquals("no", status("trimmed_data_on_disk"));
        assertEquals(entries.subList(kept, entries.size()), ReadEntry.readAll(member.client));
    }

    @Test
    void readerThatHasMissedNothingContinuesBelowThePlainTrimPoint() {
        final long read = member.number("APPEND read");
        addGarbage(2);
        member.number("TRIM " + member.log.lastIndex());
        member.number("APPEND unread");
        carryAll();

        assertTrue(member.ask("READ " + (read + 1)).endsWith("unread"));
        member.assertError("TRIMMED", "READ " + read);
    }

    @Test
    void replayOfAllEventsDoesNotSkipTheTrimmedPart() {
        final long startMs = member.wallMs();
        member.ask("XADD events * f first");
        assertTrue(member.ask("READ 0 ALL").contains("first"));
        carryAll();
        member.idle(1);
        final long laterMs = member.wallMs();
        member.ask("XADD events * f later");

        for (final String request : List.of("READ 0", "READ @0", "READ @" + startMs, "TAIL 0")) {
            member.assertError("TRIMMED " + member.log.firstIndex() + " ", request + " ALL");
        }
        assertTrue(member.ask("READ @" + laterMs + " ALL").contains("later"));
    }

    @Test
    void retainMsDeletesCarriedEntriesByTheirOwnAge() {
        final long old = member.number("APPEND old");
        member.idle(60);
        final long young = member.number("APPEND young");
        carryAll();
        member.retained = new Retained(0, 60_000, 0);
        member.restart();
        member.idle(20);
        member.assertError("TRIMMED", "READ " + old);
        assertTrue(member.ask("READ " + young).endsWith("young"));

        member.idle(40);
        member.assertError("TRIMMED", "READ " + young);
    }

    private void appendFiles(final int files) {
        for (final int end = member.log.newestFile() + files; member.log.newestFile() < end; ) {
            member.number("APPEND " + "x".repeat(900));
        }
    }

    @Test
    void sizeLimitWaitsForATrimIfMuchWasCarriedBefore() {
        member.disk.total = 32L * FILE_BYTES;
        appendFiles(4);
        final List<ReadEntry> entries = ReadEntry.readAll(member.client);
        carryAll();
        member.retained = new Retained(6 * FILE_BYTES, 0, 0);
        member.restart();
        addGarbage(12);
        member.idle(5);
        assertEquals("carried plain entries", status("kept_for"));
        assertEquals(entries, ReadEntry.readAll(member.client));

        member.number("TRIM " + entries.get(entries.size() - 1).index());
        member.idle(5);
        assertTrue(member.log.bytes() < 8 * FILE_BYTES, member.log.bytes() + " bytes");
    }

    @Test
    void sizeLimitAllowsOneFileToBeCarried() {
        member.disk.total = 32L * FILE_BYTES;
        member.retained = new Retained(20 * FILE_BYTES, 0, 0);
        member.restart();
        appendFiles(4);
        final List<ReadEntry> entries = ReadEntry.readAll(member.client);

        member.assertError(
                "ERR the files hold more plain entries than retain-bytes", "TRIM " + member.log.lastIndex() + " KEEP");
        member.idle(5);
        assertTrue(member.count(RecordKind.COPY) <= FILE_BYTES / 900);
        assertEquals(entries, ReadEntry.readAll(member.client));
    }
}
