package io.quorumlog.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.log.Retained;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeersFileTest {
    @Test
    void fileOfAnEarlierReleaseKeepsItsRetentionSettings(@TempDir final Path directory) throws IOException {
        final String body = "new-cluster 12\nlevel 2 12\nlevel 3 2\nretention 2 5 6 7\nretention 3 8 9 -1\n";
        final CRC32C crc = new CRC32C();
        crc.update(body.getBytes(US_ASCII));
        Files.writeString(directory.resolve(PeersFile.NAME), body + "crc32c " + crc.getValue() + "\n");

        assertEquals(
                Map.of(2, new Retained(5, 6, 7), 3, new Retained(8, 9, 0)),
                new PeersFile(directory).read().retention());
    }
}
