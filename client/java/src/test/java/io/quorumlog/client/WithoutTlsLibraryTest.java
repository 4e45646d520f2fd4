package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A program that has only the library's own jar goes on working with it, as long as it wants no TLS. */
@Timeout(60)
class WithoutTlsLibraryTest {
    private static final String PROGRAM = """
            import io.quorumlog.client.*;
            public class Plain {
                public static void main(String[] arguments) {
                    try (QuorumLogClient log = QuorumLogClient.builder().servers(arguments[0]).user("a", "b").build();
                            LogTail tail = log.tail(0)) {
                        System.out.println(log.append(new byte[1]) + log.last() + tail.next(java.time.Duration.ofSeconds(5)).index());
                    }
                }
            }
            """;

    @Test
    void plainProgramNeedsNoOtherJar(@TempDir Path directory) throws IOException, InterruptedException {
        Path program = Files.writeString(directory.resolve("Plain.java"), PROGRAM);
        Path library = Path.of(QuorumLogClient.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath());
        try (FakeNode node = new FakeNode()) {
            Process process = new ProcessBuilder(List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            library.toString(),
                            program.toString(),
                            node.address()))
                    .redirectErrorStream(true)
                    .start();

            assertEquals("3\n", new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            assertEquals(0, process.waitFor());
        }
    }
}
