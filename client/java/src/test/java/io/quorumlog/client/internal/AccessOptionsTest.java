package io.quorumlog.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.tls.TlsFiles;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessOptionsTest {
    private static AccessOptions of(Map<String, String> given, Map<String, String> environment) {
        return AccessOptions.of(given, environment, user -> null);
    }

    @Test
    void flagsWinOverVariablesAndEmptyVariablesAreNone() {
        Map<String, String> environment =
                Map.of("QUORUMLOG_USER", "a", "QUORUMLOG_PASSWORD", "secret", "QUORUMLOG_TLS_CA", "a.crt");

        assertEquals("a", of(Map.of(), environment).user());
        assertEquals(
                new TlsFiles(null, null, Path.of("a.crt")),
                of(Map.of(), environment).tlsFiles());
        AccessOptions given = of(Map.of("--user", "b", "--tls-ca", "b.crt"), environment);
        assertEquals("b", given.user());
        assertEquals(new TlsFiles(null, null, Path.of("b.crt")), given.tlsFiles());
        AccessOptions nobody = of(Map.of(), Map.of("QUORUMLOG_USER", "", "QUORUMLOG_TLS_CA", "", "QUORUMLOG_TLS", ""));
        assertNull(nobody.user());
        assertNull(nobody.tlsFiles());
        assertFalse(nobody.access().isSomebody());
    }

    /** The environment may be a node's, whose client port is plain. */
    @Test
    void tlsIsSwitchedOnAndOff() {
        assertNotNull(of(Map.of("--tls", "yes"), Map.of()).tls());
        assertNotNull(of(Map.of(), Map.of("QUORUMLOG_TLS", "yes")).tls());
        AccessOptions off = of(Map.of(), Map.of("QUORUMLOG_TLS", "no", "QUORUMLOG_TLS_CA", "a.crt"));
        assertNull(off.tls());
        assertNull(off.tlsFiles());
    }

    @Test
    void variableDoesNotSwitchOffWhatAFlagAsksFor() {
        Map<String, String> off = Map.of("QUORUMLOG_TLS", "no");

        assertNotNull(of(Map.of("--tls-ca", "a.crt"), off).tlsFiles());
        assertNotNull(
                of(Map.of("--tls-cert", "a.crt", "--tls-key", "a.key"), off).tlsFiles());
    }

    @ParameterizedTest
    @CsvSource({
        "QUORUMLOG_USER, app, user 'app' needs a password: set QUORUMLOG_PASSWORD",
        "QUORUMLOG_TLS, maybe, QUORUMLOG_TLS=maybe: must be yes or no",
        "QUORUMLOG_TLS_CERT, a.crt, --tls-cert and --tls-key must be used together; --tls-key is missing",
        "QUORUMLOG_TLS_KEY, a.key, --tls-cert and --tls-key must be used together; --tls-cert is missing"
    })
    void whatIsMissingIsNamed(String variable, String value, String expected) {
        String message = assertThrows(IllegalArgumentException.class, () -> of(Map.of(), Map.of(variable, value)))
                .getMessage();

        assertEquals(expected, message.substring(0, Math.min(expected.length(), message.length())));
    }

    @Test
    void aValueThatCannotBeAPathIsNotShown() {
        final Map<String, String> given = Map.of("--tls-key", "secret\0");
        final Exception error =
                assertThrows(IllegalArgumentException.class, () -> AccessOptions.of(given, Map.of(), user -> null));
        assertFalse(error.toString().contains("secret"), error::toString);
        assertNull(error.getCause());
    }
}
