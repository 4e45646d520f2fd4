package io.quorumlog.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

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
