package io.quorumlog.node.offline;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.raft.Membership;
import io.quorumlog.store.TrimmedLog;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OpenedLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OfflineTaskTest {
    private static final NodeIdentity IDENTITY = new NodeIdentity(2, Membership.of(1, 2));
    private static final NodeIdentity OF_THREE = new NodeIdentity(2, Membership.of(1, 2, 3));
    private static final int RECORD_BYTES = 1 << 20;
    private static final String NAME = "19700101-000001R.cq4";

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void writeALogOfTwoMembers() {
        write(directory, IDENTITY);
        file = directory.resolve(NAME);
    }

    /** Three entries, of which two took the place of others. */
    private static void write(final Path to, final NodeIdentity identity) {
        try (OpenedLog opened = LogDirectory.open(to, identity, RECORD_BYTES)) {
            final ReplicaLog log = new ReplicaLog(opened.stream(), opened.recovered(), identity);
            log.persistHardState(1, 2, true);
            append(log, 1, "one");
            append(log, 2, "two");
            append(log, 3, "three");
            log.persistHardState(4, 3, false);
            append(log, 2, "zwei");
            append(log, 3, "drei\n");
            log.onCommit(1);
            log.onFlushed(log.lastRecordSeq());
            log.mark();
        }
    }

    private static void append(final ReplicaLog log, final long index, final String payload) {
        final byte[] bytes = payload.getBytes(StandardCharsets.US_ASCII);
        final UnsafeBuffer record = new UnsafeBuffer(new byte[LogRecord.HEADER_LENGTH + bytes.length]);
        LogRecord.encodeHeader(
                record,
                0,
                RecordKind.CLIENT,
                index,
                log.term(),
                1000,
                new UnsafeBuffer(bytes),
                0,
                bytes.length,
                new Crc32c());
        record.putBytes(LogRecord.HEADER_LENGTH, bytes);
        log.appendReplicated(new LogRecord().wrap(record, 0, record.capacity()));
    }

    private static String run(final OfflineTask task) throws IOException {
        final StringWriter output = new StringWriter();
        task.run(output);
        return output.toString();
    }

    @Test
    void copyIsToldAndCountsOnceSomebodyTrustsIt(@TempDir final Path original, @TempDir final Path copy)
            throws IOException {
        write(original, OF_THREE);
        try (OpenedLog opened = LogDirectory.open(original, OF_THREE, RECORD_BYTES)) {
            opened.finishStart();
        }
        assumeFalse(Files.readString(original.resolve("BIRTH")).startsWith("unknown"), "no births are known here");
        for (final String name : new String[] {NAME, "BIRTH"}) {
            Files.copy(original.resolve(name), copy.resolve(name));
        }
        final String before = run(new OfflineTask.Verify(copy));
        assertTrue(before.contains("\ncopy              yes"), before);
        assertTrue(before.contains("\nblank             yes, it is a copy"), before);

        final String trusted = run(new TrustCopy(copy));

        assertTrue(trusted.contains("\nentries           up to 3\n"), trusted);
        final String after = run(new OfflineTask.Verify(copy));
        assertTrue(after.contains("\nblank             no\n"), after);
        assertFalse(after.contains("copy"), after);
    }

    @Test
    void verifySaysWhatTheDirectoryHolds() throws IOException {
        assertEquals(
                """
                data-dir          DIR
                format            1
                node              2
                members           1, 2
                cluster           not known yet
                blank             no
                term              4
                voted for         3
                committed         up to 1 at least
                entries           1 to 3@4, 3 of clients
                superseded        2 entries
                file              19700101-000001R.cq4  entries 1 to 3  9 records  SIZE bytes
                sound             9 records, every checksum right
                """.replace("DIR", directory.toString()).replace("SIZE", Long.toString(Files.size(file))),
                run(new OfflineTask.Verify(directory)));
    }

    @Test
    void trimmedLogIsToldAsOne(@TempDir final Path trimmed) throws IOException {
        final long first = writeTrimmed(trimmed);
        final String entries = "\nentries           " + first + " to " + (first + 3) + "@1, 3 of clients\n"
                + "trimmed           before " + first + "\nsuperseded        0 entries\nfile              "
                + "19700101-000003R.cq4 ";
        final String before = run(new OfflineTask.Verify(trimmed));
        assertTrue(before.contains(entries), before);
        final String deleted = "\nat the next start deletes files that are no longer needed: 19700101-000001R.cq4,"
                + " 19700101-000002R.cq4\n";
        assertTrue(before.contains(deleted), before);

        new TrimmedLog(trimmed).close();

        final String after = run(new OfflineTask.Verify(trimmed));
        assertTrue(after.contains(entries), after);
        assertFalse(after.contains("next start"), after);
    }

    /** Writes a log that is trimmed before its last three client entries. Returns the index of the first of these. */
    private static long writeTrimmed(final Path trimmed) {
        try (TrimmedLog written = new TrimmedLog(trimmed).fillTo(4)) {
            final long first = written.log.lastIndex() - 2;
            written.trim(first);
            return first;
        }
    }

    @Test
    void dumpSaysWhatIsTrimmedAndCallsItNoGap(@TempDir final Path trimmed) throws IOException {
        final long first = writeTrimmed(trimmed);
        new TrimmedLog(trimmed).close();
        final PrintStream standardError = System.err;
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        System.setErr(new PrintStream(said, true, StandardCharsets.UTF_8));
        try {
            assertEquals("", run(new OfflineTask.Dump(trimmed, 1, 2, false)));
            run(new OfflineTask.Dump(trimmed, first, first, false));
        } finally {
            System.setErr(standardError);
        }
        assertEquals("quorumlog: entries below " + first + " are trimmed\n", said.toString(StandardCharsets.UTF_8));

        damage(trimmed.resolve("19700101-000004R.cq4"), "entry " + (first + 2));
        final StringWriter left = new StringWriter();
        assertThrows(
                DamagedLogException.class, () -> new OfflineTask.Dump(trimmed, 0, Long.MAX_VALUE, false).run(left));
        assertEquals(
                List.of("# " + (first + 2) + " is missing or damaged"),
                left.toString().lines().filter(line -> line.startsWith("#")).toList());
    }

    private static void damage(final Path file, final String payload) throws IOException {
        final byte[] bytes = Files.readAllBytes(file);
        final int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(payload);
        bytes[at] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    void dumpPrintsALineAnEntry() throws IOException {
        assertEquals("""
                2@1 1970-01-01T00:00:01Z client 3 "two" (superseded)
                3@1 1970-01-01T00:00:01Z client 5 "three" (superseded)
                2@4 1970-01-01T00:00:01Z client 4 "zwei"
                3@4 1970-01-01T00:00:01Z client 5 "drei\\n"
                """, run(new OfflineTask.Dump(directory, 2, 3, false)));
    }

    @Test
    void tornTailIsToldAndNotCut() throws IOException {
        final byte[] bytes = Files.readAllBytes(file);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        Files.write(file, Arrays.copyOf(bytes, end - 1));

        final String output = run(new OfflineTask.Verify(directory));

        assertTrue(output.contains("\nat the next start torn tail of "), output);
        assertTrue(output.contains(" truncated after index 3\n"), output);
        assertTrue(output.contains("\nsound             8 records"), output);
        assertEquals(end - 1, Files.size(file));
    }

    private static byte[] damage(final Path path) throws IOException {
        final byte[] bytes = Files.readAllBytes(path);
        final int two = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("zwei");
        bytes[two] ^= 1;
        Files.write(path, bytes);
        return bytes;
    }

    /** The mistake: a log that a repair has cut already is shown as a whole one, of a member that has lost nothing. */
    @Test
    void repairThatWasCutShortIsTold() throws IOException {
        final Path data = directory.resolve("data");
        write(data, OF_THREE);
        damage(data.resolve(NAME));
        final Path partial = data.resolve("damaged-1.partial");
        Files.createDirectory(partial);
        final String begun = "a repair was started in " + partial + ", and resumes at the next startup";
        assertTrue(assertThrows(StorageException.class, () -> run(new OfflineTask.Verify(data)))
                .getMessage()
                .endsWith("had been flushed; " + begun));
        assertTrue(assertThrows(StorageException.class, () -> run(new OfflineTask.Dump(data, 1, 9, false)))
                .getMessage()
                .endsWith("; " + begun));

        LogDirectory.open(data, OF_THREE, RECORD_BYTES).close(); // cuts, and dies before it has said so
        final String cut = run(new OfflineTask.Verify(data));
        try (OpenedLog opened = LogDirectory.open(data, OF_THREE, RECORD_BYTES)) {
            new ReplicaLog(opened.stream(), opened.recovered(), OF_THREE);
            opened.finishStart();
        }
        final String repaired = run(new OfflineTask.Verify(data));

        assertTrue(
                cut.contains("\nat the next start resumes the repair started in " + partial
                        + ": entries after index 3 will come from the leader\nsound"),
                cut);
        assertTrue(cut.contains("\nblank             yes, it lost entries\n"), cut);
        assertFalse(repaired.contains("at the next start"), repaired);
        assertTrue(repaired.contains("\nblank             yes, it lost entries\n"), repaired);
    }

    @Test
    void damageIsWhatAStartWouldSayAndADumpEndsWithIt() throws IOException {
        final byte[] bytes = damage(file);
        final StringWriter output = new StringWriter();

        final String verified = assertThrows(DamagedLogException.class, () -> run(new OfflineTask.Verify(directory)))
                .getMessage();
        final String dumped = assertThrows(
                        DamagedLogException.class, () -> new OfflineTask.Dump(directory, 1, 9, false).run(output))
                .getMessage();
        final String started = assertThrows(
                        DamagedLogException.class, () -> LogDirectory.open(directory, IDENTITY, RECORD_BYTES))
                .getMessage();

        assertEquals(started, verified);
        assertEquals(started, dumped);
        // The damaged entry had superseded "two", of which nothing is known any more.
        assertEquals("""
                1@1 1970-01-01T00:00:01Z client 3 "one"
                2@1 1970-01-01T00:00:01Z client 3 "two"
                3@1 1970-01-01T00:00:01Z client 5 "three" (superseded)
                3@4 1970-01-01T00:00:01Z client 5 "drei\\n"
                """, output.toString());
        assertArrayEquals(bytes, Files.readAllBytes(file));
    }

    @Test
    void dumpEndsWhenNobodyReadsIt() {
        final IOException closed = new IOException("closed");
        final Writer pipe = new Writer() {
            @Override
            public void write(final char[] text, final int offset, final int length) throws IOException {
                throw closed;
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };

        assertSame(
                closed, assertThrows(IOException.class, () -> new OfflineTask.Dump(directory, 1, 9, false).run(pipe)));
    }
}
