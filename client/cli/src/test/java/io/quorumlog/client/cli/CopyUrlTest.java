package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The URL of import and export. */
final class CopyUrlTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "import redis://app:hunter2@NODE",
                "export valkey://:hunter2@NODE/1 --finish",
                "import redis://app:a/b@hunter2@NODE",
                "import app:hunter2@NODE",
                "import redis://NODE?password=hunter2",
                "import orders redis://app:hunter2@NODE"
            })
    void passwordIsRefusedWithoutBeingPrinted(final String command) {
        try (FakeNode node = new FakeNode()) {
            final ByteArrayOutputStream printed = new ByteArrayOutputStream();
            final ClientMain main =
                    new ClientMain(InputStream.nullInputStream(), printed, printed, false, Map.of(), user -> "");
            final String arguments = ("--servers NODE " + command).replace("NODE", node.address());

            final int status = main.run(arguments.split(" ", -1));

            final String text = printed.toString(UTF_8);
            assertEquals(2, status, text);
            assertTrue(text.contains("set QUORUMLOG_REDIS_PASSWORD"), text);
            assertFalse(text.contains("hunter2"), text);
        }
    }
}
