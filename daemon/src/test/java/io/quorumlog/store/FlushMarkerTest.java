package io.quorumlog.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.format.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlushMarkerTest {
    private static final long POSITION = 5L << 32 | 123_456;
    private static final long SECOND_NS = 1_000_000_000;

    @TempDir
    Path directory;

    private long nowNs = 7;

    private FlushMarker note(final long flushedBefore) {
        return new FlushMarker(directory, flushedBefore, () -> nowNs);
    }

    private Path file() {
        return directory.resolve("FLUSHED");
    }

    @Test
    void nothingIsNotedWhereThereIsNoFile() {
        assertEquals(0, FlushMarker.read(directory));
    }

    @Test
    void whatAStartFindsIsNotedAtOnce() {
        try (FlushMarker note = note(POSITION)) {
            assertEquals(POSITION, FlushMarker.read(directory));
            assertEquals(Long.MAX_VALUE, note.dueInNs());
        }
        note(0).close();
        assertEquals(0, FlushMarker.read(directory));
    }

    @Test
    void isWrittenOnceASecondAndAtTheEnd() {
        try (FlushMarker note = note(1)) {
            nowNs += SECOND_NS / 4;
            note.flushed(2);
            note.writeIfDue();
            assertEquals(1, FlushMarker.read(directory));
            assertEquals(3 * SECOND_NS / 4, note.dueInNs());

            nowNs += 3 * SECOND_NS / 4;
            assertEquals(0, note.dueInNs());
            note.writeIfDue();
            assertEquals(2, FlushMarker.read(directory));
            assertEquals(Long.MAX_VALUE, note.dueInNs());

            note.flushed(3);
        }
        assertEquals(3, FlushMarker.read(directory));
    }

    /** The mistake: half a note, or one of zeros, is taken for what was flushed. */
    @Test
    void whatACrashLeftOfItSaysNothing() throws IOException {
        note(POSITION).close();
        final byte[] whole = Files.readAllBytes(file());
        assertEquals(12, whole.length);

        for (int length = 0; length < whole.length; length++) {
            Files.write(file(), Arrays.copyOf(whole, length));
            assertEquals(0, FlushMarker.read(directory), length + " bytes");
            Files.write(file(), Arrays.copyOf(Arrays.copyOf(whole, length), whole.length));
            assertTrue(FlushMarker.read(directory) == 0 || Arrays.equals(Files.readAllBytes(file()), whole));
        }
        for (int bit = 0; bit < Byte.SIZE * whole.length; bit++) {
            final byte[] flipped = whole.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            Files.write(file(), flipped);
            assertEquals(0, FlushMarker.read(directory), "bit " + bit);
        }
    }

    @Test
    void whoCannotReadItIsToldThatItMayGo() throws IOException {
        Files.createDirectory(file());

        final StorageException refusal = assertThrows(StorageException.class, () -> FlushMarker.read(directory));

        assertEquals(
                file() + ": cannot be read (if you remove it, startup relies on the log alone): Is a directory",
                refusal.getMessage());
    }
}
