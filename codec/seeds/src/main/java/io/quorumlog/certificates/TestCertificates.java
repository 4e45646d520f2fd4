package io.quorumlog.certificates;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;

/** A signer of certificates in a directory of a test's own, and what it has signed. All are valid for a day. */
public final class TestCertificates {
    /** For nodes on this machine. */
    public static final String LOCAL = "subjectAltName=DNS:localhost,IP:127.0.0.1,IP:::1";

    /** Without these two lines Python trusts nobody. */
    private static final String CA_USAGE = "keyUsage=critical,keyCertSign,cRLSign";

    private static final String ISSUER = "authorityKeyIdentifier=keyid";

    private static final List<String> P_256 = List.of("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes");

    /** A certificate and its key. */
    public record Pair(Path cert, Path key) {}

    private final Path directory;

    private TestCertificates(final Path directory) {
        this.directory = directory;
    }

    /** Makes a signer. Its certificate is {@link #ca}. */
    public static TestCertificates in(final Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        final TestCertificates made = new TestCertificates(directory);
        made.openssl(
                "req",
                "-x509",
                "-days",
                "2",
                "-subj",
                "/CN=signer",
                "-addext",
                CA_USAGE,
                "-keyout",
                "ca.key",
                "-out",
                "ca.crt");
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
        final Path lines = directory.resolve(file + ".ext");
        try {
            Files.writeString(lines, ISSUER + "\n" + String.join("\n", extensions) + "\n");
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        openssl("req", "-subj", "/CN=" + commonName, "-keyout", file + ".key", "-out", file + ".csr");
        run(List.of(
                "openssl",
                "x509",
                "-req",
                "-in",
                file + ".csr",
                "-CA",
                "ca.crt",
                "-CAkey",
                "ca.key",
                "-CAcreateserial",
                "-days",
                Integer.toString(days),
                "-extfile",
                file + ".ext",
                "-out",
                file + ".crt"));
        return new Pair(directory.resolve(file + ".crt"), directory.resolve(file + ".key"));
    }

    /** Makes an intermediate CA in a subdirectory, which this one signs. Its certificate is its {@link #ca}. */
    public TestCertificates intermediate(final String name, final int days) {
        make(name, name, days, "basicConstraints=critical,CA:TRUE", CA_USAGE);
        shell("mkdir -p %1$s && cp %1$s.crt %1$s/ca.crt && cp %1$s.key %1$s/ca.key".formatted(name));
        return new TestCertificates(directory.resolve(name));
    }

    /** Signs a certificate of {@link #make} again, so that it is valid between two moments. */
    public Pair validBetween(final String file, final Instant from, final Instant to) {
        final DateTimeFormatter format =
                DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
        // Before version 3.4, only "openssl ca" takes a time of day.
        shell("""
                : >index
                printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=index\\npolicy=any\\nserial=serial\\n[any]\\nCN=optional\\n' >ca.cnf
                openssl ca -batch -notext -config ca.cnf -cert ca.crt -keyfile ca.key -md sha256 -outdir . -create_serial \\
                    -startdate %2$s -enddate %3$s -extfile %1$s.ext -in %1$s.csr -out %1$s.crt
                """.formatted(file, format.format(from), format.format(to)));
        return new Pair(directory.resolve(file + ".crt"), directory.resolve(file + ".key"));
    }

    /** Runs shell commands in the directory. Each must succeed. */
    public void shell(final String commands) {
        run(List.of("sh", "-ec", commands));
    }

    private void openssl(final String task, final String... options) {
        final List<String> command = new ArrayList<>(List.of("openssl", task));
        command.addAll(P_256);
        command.addAll(List.of(options));
        run(command);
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
