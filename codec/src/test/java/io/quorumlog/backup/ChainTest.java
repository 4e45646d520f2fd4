package io.quorumlog.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChainTest {
    @TempDir
    Path directory;

    /** Three entries, of which the first two are one batch. */
    private static byte[] records() {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[3 * 40]);
        for (int i = 0; i < 3; i++) {
            LogRecord.encodeHeader(
                    bytes,
                    40 * i,
                    RecordKind.CLIENT,
                    (byte) 3,
                    i == 0 ? LogRecord.MORE : 0,
                    i + 1L,
                    1,
                    1,
                    bytes,
                    40 * i + 36,
                    4,
                    new Crc32c());
        }
        return bytes.byteArray();
    }

    private List<Long> batchEnds() throws IOException {
        final List<Long> ends = new ArrayList<>();
        ChainReader.read(Chain.read(directory), Long.MAX_VALUE, "", batch -> ends.add(batch.lastIndex()));
        return ends;
    }

    @Test
    void everyDamagedOrMissingByteIsFound() throws IOException {
        final CRC32C crc = new CRC32C();
        crc.update(records());
        final Chain chain = new Chain(directory, "id", 3, 1, List.of(new Chain.Part(1, 3, 120, crc.getValue(), 0)));
        for (final Path file : List.of(
                Files.write(chain.segmentFile(0), records()),
                Files.writeString(directory.resolve(Chain.MANIFEST), chain.manifest()))) {
            assertEquals(List.of(2L, 3L), batchEnds());
            final byte[] whole = Files.readAllBytes(file);
            for (int i = 0; i < whole.length; i++) {
                final byte[] flipped = whole.clone();
                flipped[i] ^= 1;
                for (final byte[] damaged : List.of(flipped, Arrays.copyOf(whole, i))) {
                    Files.write(file, damaged);
                    assertThrows(IOException.class, this::batchEnds);
                }
            }
            Files.delete(file);
            assertThrows(IOException.class, this::batchEnds);
            Files.write(file, whole);
        }
    }

    /** Its manifest lists the first batch. */
    private Chain chain(final String name, final String cluster) throws IOException {
        final Chain chain = new Chain(
                Files.createDirectory(directory.resolve(name)), cluster, 2, 1, List.of(new Chain.Part(1, 2, 80, 0, 0)));
        Files.write(chain.segmentFile(0), Arrays.copyOf(records(), 80));
        Files.writeString(chain.directory().resolve(Chain.MANIFEST), chain.manifest());
        return chain;
    }

    @Test
    void segmentThatTheManifestLacksIsUsedOrNamed() throws IOException {
        final Chain chain = chain("c", "id");
        final byte[] third = Arrays.copyOfRange(records(), 80, 120);
        Files.write(chain.segmentFile(1), third);
        assertEquals(3, ScannedChain.read(chain.directory()).chain().completeIndex());

        Files.write(chain.segmentFile(1), Arrays.copyOf(third, 39));
        final ScannedChain torn = ScannedChain.read(chain.directory());
        torn.checkFiles(Long.MAX_VALUE);
        assertEquals(2, torn.chain().completeIndex());
        assertTrue(torn.notes().toString().contains("00000002.records is left out"));

        Files.write(chain.segmentFile(2), third);
        assertBroken(chain);
        Files.delete(chain.segmentFile(1));
        assertBroken(chain);
        Files.write(chain.segmentFile(1), new byte[4096]);
        assertBroken(chain);
        Files.delete(chain.segmentFile(2));
        assertEquals(torn, ScannedChain.read(chain.directory()));
    }

    private static void assertBroken(final Chain chain) throws IOException {
        final ScannedChain scanned = ScannedChain.read(chain.directory());
        scanned.checkFiles(2);
        assertTrue(assertThrows(IOException.class, () -> scanned.checkFiles(3))
                .toString()
                .matches(".*00000002.records.*--before 3"));
    }

    @Test
    void chainsAreOrderedByContentAndNeverAcrossClusters() throws IOException {
        final Chain longer = chain("000001-20260201T000000Z", "id");
        final Chain older = chain("000005-20260101T000000Z", "id");
        Files.write(longer.segmentFile(1), Arrays.copyOfRange(records(), 80, 120));
        assertEquals(
                longer.directory(),
                new Chains(Chain.list(directory)).newestFirst.get(0).chain().directory());

        Files.delete(older.directory().resolve(Chain.MANIFEST));
        assertEquals(1, new Chains(Chain.list(directory)).requireNewest().size());
        Files.createDirectory(directory.resolve("000001-20260301T000000Z"));
        assertThrows(IOException.class, new Chains(Chain.list(directory))::requireNewest);

        chain("000002-20260101T000000Z", "other");
        assertTrue(assertThrows(IOException.class, () -> new Chains(Chain.list(directory)))
                .toString()
                .contains("several clusters"));
    }

    @Test
    void pagesMayEndAtAnyByte() throws IOException {
        final Batches batches = new Batches(1);
        final List<Integer> lengths = new ArrayList<>();
        while (batches.nextIndex() <= 3) {
            batches.add(new byte[] {records()[40 * ((int) batches.nextIndex() - 1) + batches.nextOffset()]}, 1);
            if (batches.next()) {
                lengths.add(batches.length());
            }
        }
        assertEquals(List.of(80, 40), lengths);
    }
}
