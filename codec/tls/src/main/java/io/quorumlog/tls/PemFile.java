package io.quorumlog.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of one certificate or key file, in PEM or DER. Text around PEM blocks is ignored, as in OpenSSL.
 *
 * <p>No library parses the files, because the PEM library that would fit reads no key in DER.
 *
 * @param setting which setting names the file, for messages
 */
record PemFile(String setting, Path path, byte[] content) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final int MOST_BYTES = 1 << 20;
    private static final byte[] PKCS12_VERSION = {3};

    static PemFile read(final String setting, final Path path) throws IOException {
        if (KeyText.occursIn(path.toString()) && !Files.exists(path)) {
            // The file system's error would quote the value, so it must not become the cause.
            throw new IOException(
                    setting + "=" + KeyText.HIDDEN + ": there is no such file; give the path of a PEM file");
        }
        try {
            if (Files.size(path) > MOST_BYTES) {
                throw new IOException(setting + "=" + path + ": is too large to be a certificate or key");
            }
            return new PemFile(setting, path, Files.readAllBytes(path));
        } catch (final NoSuchFileException e) {
            throw new IOException(setting + "=" + path + ": there is no such file", e);
        } catch (final AccessDeniedException e) {
            throw new IOException(
                    setting + "=" + path + ": is not readable by user " + System.getProperty("user.name"), e);
        } catch (final IOException e) {
            throw e.getMessage() != null && e.getMessage().startsWith(setting)
                    ? e
                    : new IOException(setting + "=" + path + ": can't be read: " + e.getMessage(), e);
        }
    }

    boolean hasSameContent(final PemFile other) {
        return other != null && Arrays.equals(content, other.content);
    }

    /** All certificates in it, in their order; at least one. */
    List<X509Certificate> certificates() throws IOException {
        final List<X509Certificate> certificates = new ArrayList<>();
        final Matcher blocks = BLOCK.matcher(text());
        while (blocks.find()) {
            if (blocks.group(1).endsWith("CERTIFICATE")) {
                certificates.add(certificate(decoded(blocks)));
            }
        }
        if (!certificates.isEmpty()) {
            return certificates;
        }
        refuseKeyStore(setting.equals("tls-ca") ? "-nokeys -cacerts" : "-nokeys");
        final List<Der> fields = Der.sequence(content);
        final boolean isPkcs7InPem = text().contains("-----BEGIN PKCS7-----");
        if (isPkcs7InPem || !fields.isEmpty() && fields.get(0).tag() == Der.OBJECT_IDENTIFIER) {
            throw needsConversion("is in PKCS#7", "pkcs7 -print_certs" + (isPkcs7InPem ? "" : " -inform der"));
        }
        if (!fields.isEmpty() && fields.get(0).tag() == Der.SEQUENCE) {
            return List.of(certificate(content));
        }
        throw wrong("contains no certificate (-----BEGIN CERTIFICATE-----)");
    }

    private X509Certificate certificate(final byte[] der) throws IOException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (final CertificateException e) {
            throw wrong("contains a damaged certificate: " + e.getMessage());
        }
    }

    /** The first private key in it. */
    EncodedKey key() throws IOException {
        final Matcher blocks = BLOCK.matcher(text());
        while (blocks.find()) {
            final String label = blocks.group(1);
            if (!label.endsWith("PRIVATE KEY")) {
                continue;
            }
            if (label.startsWith("ENCRYPTED")) {
                throw needsConversion("contains an encrypted key in PKCS#8", "pkey");
            }
            if (blocks.group(2).contains("Proc-Type:")) {
                throw needsConversion("contains an encrypted key in OpenSSL's traditional format", "pkey");
            }
            final EncodedKey key = EncodedKey.parse(decoded(blocks));
            if (key == null) {
                throw wrong("its " + label + " block is damaged or not supported; use an RSA, EC or Ed25519 key");
            }
            return key;
        }
        refuseKeyStore("-nocerts -nodes");
        final List<Der> fields = Der.sequence(content);
        if (fields.size() == 2
                && fields.get(0).tag() == Der.SEQUENCE
                && fields.get(1).tag() == Der.OCTET_STRING) {
            throw needsConversion("contains an encrypted key in PKCS#8", "pkcs8 -inform der");
        }
        final EncodedKey key = EncodedKey.parse(content);
        if (key == null) {
            throw wrong("contains no key (-----BEGIN PRIVATE KEY-----)");
        }
        return key;
    }

    /** @param selection the options of {@code openssl pkcs12} that extract what this setting needs */
    private void refuseKeyStore(final String selection) throws IOException {
        if (startsWith(0xFE, 0xED)) {
            throw wrong("is a Java keystore (JKS); export it as PKCS#12 with keytool -importkeystore, and then as PEM");
        }
        final List<Der> fields = Der.sequence(content);
        if (fields.size() > 1 && Arrays.equals(fields.get(0).content(), PKCS12_VERSION)) {
            throw needsConversion(
                    "is in PKCS#12 (for an old file, add -legacy to the following command)", "pkcs12 " + selection);
        }
    }

    private IOException needsConversion(final String format, final String command) {
        final String converted = path + "." + setting + ".pem";
        return wrong(format + "; run \"openssl " + command + " -in " + quoted(path.toString()) + " -out "
                + quoted(converted) + "\" and set " + setting + " to the new file");
    }

    /** As one word for a shell. */
    private static String quoted(final String word) {
        return word.matches("[\\w./-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    private byte[] decoded(final Matcher block) throws IOException {
        try {
            return Base64.getMimeDecoder().decode(block.group(2));
        } catch (final IllegalArgumentException e) {
            throw wrong("contains a damaged block: " + e.getMessage());
        }
    }

    /** PEM is ASCII, from which UTF-16 differs only by zero bytes. A byte-order mark lies outside the blocks. */
    private String text() {
        return new String(content, StandardCharsets.ISO_8859_1).replace("\0", "");
    }

    private boolean startsWith(final int first, final int second) {
        return content.length > 1 && (content[0] & 0xFF) == first && (content[1] & 0xFF) == second;
    }

    IOException wrong(final String reason) {
        return new IOException(setting + "=" + path + ": " + reason);
    }
}
