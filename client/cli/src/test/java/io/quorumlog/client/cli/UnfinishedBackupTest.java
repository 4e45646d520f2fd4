package io.quorumlog.client.cli;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.backup.Chain;
import io.quorumlog.backup.ChainReader;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A full backup was interrupted on a member with a trimmed log. The next run reads from a member that has all entries. */
@Timeout(90)
class UnfinishedBackupTest {
    private static final String CLUSTER = "a".repeat(32);
    private static final long SNAPSHOT_INDEX = 3;
    private static final long LAST_INDEX = 6;

    private final FakeNode node = new FakeNode().ofCluster(CLUSTER);
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    @BeforeEach
    void serveRecords() {
        node.script((words, session) -> {
            switch (words.get(0)) {
                case "TIME" -> session.reply("*2\r\n" + FakeNode.bulk("1") + FakeNode.bulk("0"));
                case "BACKUP" -> session.reply("+OK\r\n");
                case "RECORDS" -> session.reply(page(Long.parseLong(words.get(1))));
                default -> {
                    return false;
                }
            }
            return true;
        });
    }

    @AfterEach
    void closeNode() {
        node.close();
    }

    /** The snapshot's checksum differs from that of the entry with its index, which must not be taken for another history. */
    @Test
    void fullBackupThatHasSavedOnlyASnapshotStartsAgain() throws IOException {
        saveSnapshotAnd();

        assertEquals(0, backUp(), err.toString(UTF_8));

        assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L), finishedIndexes());
    }

    @Test
    void fullBackupThatHasSavedAnEntryAfterItsSnapshotContinues() throws IOException {
        saveSnapshotAnd(record(RecordKind.CLIENT, SNAPSHOT_INDEX + 1));

        assertEquals(0, backUp(), err.toString(UTF_8));

        assertEquals(List.of(3L, 4L, 5L, 6L), finishedIndexes());
    }

    @Test
    void fullBackupWhoseLastEntryDiffersFromTheLogIsRefused() throws IOException {
        saveSnapshotAnd(record(RecordKind.NO_OP, SNAPSHOT_INDEX + 1));

        assertEquals(1, backUp(), err.toString(UTF_8));

        assertTrue(err.toString(UTF_8).contains("the node's log lacks entry 4"), err.toString(UTF_8));
        assertEquals(List.of(), Chain.list(directory));
    }

    private static String page(long from) {
        String records = LongStream.rangeClosed(Math.max(1, from), LAST_INDEX)
                .mapToObj(index -> new String(record(RecordKind.CLIENT, index), ISO_8859_1))
                .collect(Collectors.joining());
        return "*3\r\n" + FakeNode.bulk(CLUSTER) + ":" + LAST_INDEX + "\r\n" + FakeNode.bulk(records);
    }

    /** It has no payload, because a backup interprets none. */
    private static byte[] record(byte kind, long index) {
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[LogRecord.HEADER_LENGTH]);
        LogRecord.encodeHeader(bytes, 0, kind, index, 1, 1000, bytes, 0, 0, new Crc32c());
        return bytes.byteArray();
    }

    /** Writes what the interrupted run has left. */
    private void saveSnapshotAnd(byte[]... entries) throws IOException {
        ByteArrayOutputStream segment = new ByteArrayOutputStream();
        byte[] last = record(RecordKind.FILE_STATE, SNAPSHOT_INDEX);
        segment.writeBytes(last);
        for (byte[] entry : entries) {
            segment.writeBytes(entry);
            last = entry;
        }
        CRC32C crc = new CRC32C();
        crc.update(segment.toByteArray());
        Chain.Part part = new Chain.Part(
                SNAPSHOT_INDEX,
                SNAPSHOT_INDEX + entries.length,
                segment.size(),
                crc.getValue(),
                new UnsafeBuffer(last).getInt(LogRecord.CRC_OFFSET, LITTLE_ENDIAN));
        Chain chain = new Chain(Files.createDirectory(directory.resolve("unfinished")), CLUSTER, 0, 0, List.of(part));
        Files.write(chain.segmentFile(0), segment.toByteArray());
        Files.writeString(chain.directory().resolve(Chain.MANIFEST), chain.manifest());
    }

    private int backUp() {
        ClientMain main = new ClientMain(
                InputStream.nullInputStream(), new ByteArrayOutputStream(), err, false, Map.of(), user -> null);
        return main.run(new String[] {"--servers", node.address(), "backup", directory.toString()});
    }

    private List<Long> finishedIndexes() throws IOException {
        assertFalse(Files.exists(directory.resolve("unfinished")));
        List<Path> chains = Chain.list(directory);
        assertEquals(1, chains.size());
        List<Long> indexes = new ArrayList<>();
        ChainReader.read(Chain.read(chains.get(0)), Long.MAX_VALUE, "", batch -> indexes.add(batch.lastIndex()));
        return indexes;
    }
}
