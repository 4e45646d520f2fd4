package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.store.ChronicleFlags;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.tail.CommittedTailer;
import io.quorumlog.store.tail.TrimmedException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A plain read-only tailer and a {@link CommittedTailer} follow the directory of a node in another process. */
@Tag("slow")
final class LiveTailerIT {
    private static final int SHOWN_BYTES = 16;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    private final List<String> appended = new ArrayList<>();
    private final List<String> plainEntries = new ArrayList<>();
    private final List<String> committedEntries = new ArrayList<>();
    private final Bytes<?> record = Bytes.allocateElasticOnHeap();
    private ExcerptTailer plain;
    private CommittedTailer committed;

    @Test
    void tailersFollowRollsTrimsAndRestartsAndChangeNothing() throws IOException {
        ChronicleFlags.apply();
        cluster.startAll();
        append("first");
        try (ChronicleQueue queue = openQueue();
                CommittedTailer following = CommittedTailer.open(directory(), 1);
                CommittedTailer overtaken = CommittedTailer.open(directory(), 1)) {
            plain = queue.createTailer();
            committed = following;
            awaitBoth();
            assertEquals("first", new String(overtaken.poll().payload(), US_ASCII));
            fillFile(1);
            trimFile(1);

            cluster.kill(1);
            cluster.startAll();
            append("after a kill");
            awaitBoth();

            assertEquals(0, cluster.terminate(1));
            cluster.startAll();
            fillFile(2);
            trimFile(2);
            assertThrows(TrimmedException.class, () -> {
                while (overtaken.poll() != null) {
                    // The deleted file stays readable until the node has erased it.
                }
            });
            assertEquals(0, cluster.terminate(1));
        }

        final Map<Path, String> before = contents();
        try (ChronicleQueue queue = openQueue();
                CommittedTailer again = CommittedTailer.open(directory(), CommittedTailer.OLDEST)) {
            plain = queue.createTailer();
            committed = again;
            plainEntries.clear();
            committedEntries.clear();
            pollBoth();
            assertEquals(appended.get(appended.size() - 1), committedEntries.get(committedEntries.size() - 1));
            assertEquals(committedEntries, plainEntries);
        }
        assertEquals(before, contents());
    }

    private ChronicleQueue openQueue() {
        return ChronicleQueue.singleBuilder(directory())
                .rollCycle(FileCycle.INSTANCE)
                .readOnly(true)
                .build();
    }

    private void fillFile(final int number) {
        final String padding = "x".repeat((1 << 20) - SHOWN_BYTES);
        while (!Files.exists(file(number + 1))) {
            append(appended.size() + padding);
            pollBoth();
        }
        append("after a roll");
        awaitBoth();
    }

    private void trimFile(final int number) {
        try (RespClient client = cluster.client(1)) {
            final Object last = client.call("LAST");
            assertEquals(last, client.call("TRIM", last));
        }
        untilTrue("the file to be deleted", () -> !Files.exists(file(number)));
        append("after a trim");
        awaitBoth();
    }

    private void append(final String payload) {
        try (RespClient client = cluster.client(1)) {
            appended.add(text((Long) client.call("APPEND", payload), payload.getBytes(US_ASCII)));
        }
    }

    private void awaitBoth() {
        await().pollInSameThread().atMost(ProcessCluster.PATIENCE).untilAsserted(() -> {
            pollBoth();
            assertEquals(appended.size(), committedEntries.size(), "entries from the committed tailer");
            assertEquals(appended.size(), plainEntries.size(), "entries from the plain tailer");
        });
        assertEquals(appended, plainEntries);
        assertEquals(appended, committedEntries);
    }

    private void pollBoth() {
        while (plain.readBytes(record.clear())) {
            if (record.readByte(LogRecord.KIND_OFFSET) == RecordKind.CLIENT) {
                final long index = record.readLong(LogRecord.INDEX_OFFSET);
                plainEntries.add(
                        text(index, record.readSkip(LogRecord.HEADER_LENGTH).toByteArray()));
            }
        }
        for (CommittedTailer.Entry entry = committed.poll(); entry != null; entry = committed.poll()) {
            committedEntries.add(text(entry.index(), entry.payload()));
        }
    }

    private static String text(final long index, final byte[] payload) {
        final CRC32C crc = new CRC32C();
        crc.update(payload);
        return index + " " + new String(payload, 0, Math.min(payload.length, SHOWN_BYTES), US_ASCII) + " "
                + crc.getValue();
    }

    /** The length, modification time and checksum of every file. */
    private Map<Path, String> contents() throws IOException {
        final Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> paths = Files.list(directory())) {
            for (final Path path : paths.toList()) {
                try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(path), new CRC32C())) {
                    final long length = in.transferTo(OutputStream.nullOutputStream());
                    contents.put(
                            path,
                            length + " " + Files.getLastModifiedTime(path) + " "
                                    + in.getChecksum().getValue());
                }
            }
        }
        return contents;
    }

    private Path file(final int number) {
        return directory().resolve(FileCycle.fileName(number));
    }

    private Path directory() {
        return cluster.dataDir(1);
    }
}
