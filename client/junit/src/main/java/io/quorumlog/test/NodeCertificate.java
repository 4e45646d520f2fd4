package io.quorumlog.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;

/** A certificate for this machine that nobody else has signed, and its key. The JDK's own keytool makes them. */
record NodeCertificate(Path cert, Path key) {
    private static final String PASSWORD = "quorumlog";

    static NodeCertificate make(final Path directory) {
        final Path store = directory.resolve("node.p12");
        final Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        try {
            final Process process = new ProcessBuilder(
                            keytool.toString(),
                            "-genkeypair",
                            "-alias",
                            "node",
                            "-dname",
                            "CN=localhost",
                            "-ext",
                            "san=dns:localhost,ip:127.0.0.1",
                            "-validity",
                            "30",
                            "-keyalg",
                            "EC",
                            "-groupname",
                            "secp256r1",
                            "-keystore",
                            store.toString(),
                            "-storetype",
                            "PKCS12",
                            "-storepass",
                            PASSWORD)
                    .redirectErrorStream(true)
                    .start();
            final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(keytool + " failed to create a certificate: " + output);
            }
            final KeyStore made = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
            return new NodeCertificate(
                    write(
                            directory.resolve("node.crt"),
                            "CERTIFICATE",
                            made.getCertificate("node").getEncoded()),
                    write(
                            directory.resolve("node.key"),
                            "PRIVATE KEY",
                            made.getKey("node", PASSWORD.toCharArray()).getEncoded()));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException(e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static Path write(final Path file, final String kind, final byte[] bytes) throws IOException {
        final String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        return Files.writeString(file, "-----BEGIN " + kind + "-----\n" + text + "\n-----END " + kind + "-----\n");
    }
}
