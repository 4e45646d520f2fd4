package io.quorumlog.certificates;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Instant;
import java.util.List;

/** A signer of certificates in a directory of a test's own, and what it has signed. All are valid for a day. */
public final class TestCertificates {
    /** For nodes on this machine. */
    public static final String LOCAL = "subjectAltName=DNS:localhost,IP:127.0.0.1,IP:::1";

    /** Python trusts no CA without the key usage. */
    private static final String[] CA = {"basicConstraints=critical,CA:TRUE", "keyUsage=critical,keyCertSign,cRLSign"};

    /** A certificate and its key. */
    public record Pair(Path cert, Path key) {
        /** Returns both as a key store, without checking the certificate. */
        public KeyStore keyStore(final char[] password) throws GeneralSecurityException, IOException {
            return Credential.read(this).keyStore(password);
        }
    }

    private final Path directory;

    private TestCertificates(final Path directory) {
        this.directory = directory;
    }

    /** Makes a signer. Its certificate is {@link #ca}. */
    public static TestCertificates in(final Path directory) {
        final TestCertificates made = new TestCertificates(directory);
        Credential.selfSigned("signer", 2, CA).write(made.files("ca"));
        return made;
    }

    /** The signer's own certificate. */
    public Path ca() {
        return directory.resolve("ca.crt");
    }

    /** Makes a certificate for nodes on this machine. */
    public Pair local(final String file) {
        return make(file, file, 1, LOCAL);
    }

    /** Makes a certificate for a user. */
    public Pair user(final String name) {
        return make(name, name, 1, "extendedKeyUsage=clientAuth");
    }

    /**
     * Makes a certificate and its key, {@code file.crt} and {@code file.key}. What was there is replaced.
     *
     * @param days for how long it is valid; 0 makes one that has expired a second later
     * @param extensions lines as in openssl's files, such as {@code subjectAltName=DNS:node1}
     */
    public Pair make(final String file, final String commonName, final int days, final String... extensions) {
        return signer().issue(commonName, days, extensions).write(files(file));
    }

    /** Makes an intermediate CA in a subdirectory, which this one signs. Its certificate is its {@link #ca}. */
    public TestCertificates intermediate(final String name, final int days) {
        final TestCertificates made = new TestCertificates(directory.resolve(name));
        Credential.read(make(name, name, days, CA)).write(made.files("ca"));
        return made;
    }

    /** Signs a certificate of {@link #make} again, so that it is valid between two moments. */
    public Pair validBetween(final String file, final Instant from, final Instant to) {
        return signer().reissue(Credential.read(files(file)), from, to).write(files(file));
    }

    /** Runs shell commands in the directory. Each must succeed. */
    public void shell(final String commands) {
        run(List.of("sh", "-ec", commands));
    }

    private Credential signer() {
        return Credential.read(files("ca"));
    }

    private Pair files(final String name) {
        return new Pair(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
    }

    private void run(final List<String> command) {
        try {
            final Process process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
            process.getOutputStream().close();
            final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IllegalStateException(String.join(" ", command) + ": " + output);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
