package io.quorumlog.client.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.cli.session.Options;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class OptionsTest {
    private static String errorOf(final String... arguments) {
        final Options.Ends error =
                assertThrows(Options.Ends.class, () -> Options.parse(arguments, Map.of(), spec -> ""));
        assertEquals(Options.WRONG, error.status());
        return error.getMessage();
    }

    @Test
    void wrongOptionIsShownUnlessItHasAKey() {
        final String key = "-----BEGIN PRIVATE KEY-----\nsecret\n-----END PRIVATE KEY-----";
        assertFalse(errorOf("--tls-keys=" + key).contains("secret"));
        assertFalse(errorOf("--tls-keys", key).contains("secret"));
        assertFalse(errorOf("--tls=" + key).contains("secret"));
        assertTrue(errorOf("--tls-keys=a.key").contains("--tls-keys=a.key"));
    }
}
