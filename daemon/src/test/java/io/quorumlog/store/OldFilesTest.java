package io.quorumlog.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OldFilesTest {
    private static final int LENGTH = (int) OldFiles.STEP_BYTES + 2 * StoreLayout.MIB;
    private static final int READABLE_FROM = LENGTH - (int) OldFiles.READABLE_BYTES;

    @TempDir
    Path directory;

    private final byte[] content = new byte[LENGTH];

    @BeforeEach
    void writeFile() throws IOException {
        Arrays.fill(content, (byte) 1);
        Files.write(file(), content);
    }

    private Path file() {
        return directory.resolve(FileCycle.fileName(1));
    }

    private OldFiles deletion() {
        final OldFiles files = new OldFiles(directory, () -> {}, 1, LENGTH);
        files.deleteBefore(2);
        return files;
    }

    @Test
    void mappedFileIsUnlinkedAndFreedInStepsButNeverShortened() throws IOException {
        final OldFiles files = deletion();
        try (FileChannel reader = FileChannel.open(file())) {
            final MappedByteBuffer mapped = reader.map(FileChannel.MapMode.READ_ONLY, 0, LENGTH);

            assertTrue(files.deleteSome());
            assertFalse(Files.exists(file()));
            assertEquals(1, mapped.get(0));

            assertTrue(files.deleteSome());
            assertEquals(0, mapped.get((int) OldFiles.STEP_BYTES - 1));
            assertEquals(1, mapped.get((int) OldFiles.STEP_BYTES));

            assertTrue(files.deleteSome());
            assertFalse(files.isDeletionDue());
            assertEquals(LENGTH, reader.size());
            assertEquals(0, mapped.get(READABLE_FROM - 1));
            assertEquals(1, mapped.get(READABLE_FROM));
        }
    }

    @Test
    void hardLinkInABackupKeepsItsContent() throws IOException {
        final Path backup = Files.createLink(directory.resolve("backup"), file());
        final OldFiles files = deletion();

        while (files.isDeletionDue()) {
            files.deleteSome();
        }

        assertFalse(Files.exists(file()));
        assertArrayEquals(content, Files.readAllBytes(backup));
    }
}
