package io.quorumlog.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTextTest {
    private static IOException refusal(final String value) {
        final Path path = Path.of(value);
        return assertThrows(IOException.class, () -> PemFile.read("tls-key", path));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Ed25519", "EC"})
    void noFormOfAKeyIsShown(final String algorithm) throws GeneralSecurityException {
        final byte[] key = KeyPairGenerator.getInstance(algorithm)
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        final String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key);
        final String pem = "-----BEGIN PRIVATE KEY-----\n" + body + "\n-----END PRIVATE KEY-----\n";
        final List<String> forms = List.of(
                pem,
                pem.repeat(50),
                pem.replace("\n", ""),
                pem.replace("\n", " "),
                pem.replace("\n", "\\n"),
                body,
                "base64:" + Base64.getEncoder().encodeToString(pem.getBytes(UTF_8)),
                Base64.getUrlEncoder().encodeToString(key),
                HexFormat.of().formatHex(key));
        for (final String form : forms) {
            final IOException error = refusal(form);
            assertEquals(
                    "tls-key=" + KeyText.HIDDEN + ": there is no such file; give the path of a PEM file",
                    error.getMessage());
            assertNull(error.getCause());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"KEY.PEM", "missing/Users/Ada/Library/Mailer/production/eu-west-1/certificates/client-key"})
    void aMissingPathIsShown(final String path) {
        assertEquals(
                "tls-key=" + path + ": there is no such file", refusal(path).getMessage());
    }

    @Test
    void aFileWhoseNameLooksLikeAKeyIsRead(@TempDir final Path directory) throws IOException {
        final Path file = Files.writeString(directory.resolve("PRIVATE KEY"), "text");
        assertEquals("text", new String(PemFile.read("tls-key", file).content(), UTF_8));
    }
}
