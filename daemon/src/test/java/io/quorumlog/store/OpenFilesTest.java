package io.quorumlog.store;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenFilesTest {
    @Test
    void readersOfOldFilesDoNotCloseTheNewestTwo(@TempDir final Path directory) {
        final OpenFiles files = new OpenFiles(directory);
        final OpenFiles.File newest = files.get(3000);
        final OpenFiles.File previous = files.get(2999);
        final OpenFiles.File older = files.get(2998);
        IntStream.range(1, 2000).forEach(files::get);
        assertSame(newest, files.get(3000));
        assertSame(previous, files.get(2999));
        assertNotSame(older, files.get(2998));
    }
}
