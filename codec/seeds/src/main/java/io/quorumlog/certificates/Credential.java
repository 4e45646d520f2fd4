package io.quorumlog.certificates;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.concurrent.ThreadLocalRandom;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.bouncycastle.util.io.pem.PemWriter;
import org.jspecify.annotations.NullMarked;

/**
 * A certificate and its P-256 key. Bouncy Castle only encodes them. It is not registered as a security provider, so the
 * code under test uses the JDK's cryptography, as in production.
 */
@NullMarked
record Credential(X509CertificateHolder certificate, PrivateKey key) {
    static Credential selfSigned(final String commonName, final int days, final String... extensions) {
        final KeyPair keys = newKeys();
        final X500Name name = name(commonName);
        return new Credential(
                sign(draft(name, publicKey(keys), name, publicKey(keys), days, extensions), keys.getPrivate()),
                keys.getPrivate());
    }

    /** Signs a certificate for a new key. */
    Credential issue(final String commonName, final int days, final String... extensions) {
        final KeyPair keys = newKeys();
        final X509v3CertificateBuilder draft = draft(
                certificate.getSubject(),
                certificate.getSubjectPublicKeyInfo(),
                name(commonName),
                publicKey(keys),
                days,
                extensions);
        return new Credential(sign(draft, key), keys.getPrivate());
    }

    /** Signs the same subject, key and extensions for another period. */
    Credential reissue(final Credential issued, final Instant from, final Instant to) {
        final X509CertificateHolder old = issued.certificate;
        final X509v3CertificateBuilder draft = new X509v3CertificateBuilder(
                old.getIssuer(),
                newSerial(),
                Date.from(from),
                Date.from(to),
                old.getSubject(),
                old.getSubjectPublicKeyInfo());
        for (final ASN1ObjectIdentifier type : old.getExtensions().getExtensionOIDs()) {
            draft.copyAndAddExtension(type, old.getExtension(type).isCritical(), old);
        }
        return new Credential(sign(draft, key), issued.key);
    }

    static Credential read(final TestCertificates.Pair files) {
        try {
            return new Credential(
                    new X509CertificateHolder(readPem(files.cert())),
                    KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(readPem(files.key()))));
        } catch (final IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot read " + files, e);
        }
    }

    TestCertificates.Pair write(final TestCertificates.Pair files) {
        try {
            Files.createDirectories(files.key().getParent());
            writePem(files.key(), "PRIVATE KEY", key.getEncoded());
            Files.setPosixFilePermissions(files.key(), PosixFilePermissions.fromString("rw-------"));
            writePem(files.cert(), "CERTIFICATE", certificate.getEncoded());
            return files;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    KeyStore keyStore(final char[] password) throws GeneralSecurityException, IOException {
        final Certificate[] chain = {new JcaX509CertificateConverter().getCertificate(certificate)};
        final KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("key", key, password, chain);
        return store;
    }

    private static X509v3CertificateBuilder draft(
            final X500Name issuer,
            final SubjectPublicKeyInfo issuerKey,
            final X500Name subject,
            final SubjectPublicKeyInfo subjectKey,
            final int days,
            final String... extensions) {
        final Instant now = Instant.now();
        final X509v3CertificateBuilder draft = new X509v3CertificateBuilder(
                issuer, newSerial(), Date.from(now), Date.from(now.plus(Duration.ofDays(days))), subject, subjectKey);
        try {
            // Python refuses a chain without the key identifiers.
            final JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            draft.addExtension(
                    Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(subjectKey));
            draft.addExtension(
                    Extension.authorityKeyIdentifier, false, identifiers.createAuthorityKeyIdentifier(issuerKey));
            for (final String line : extensions) {
                if (!line.isEmpty()) {
                    draft.addExtension(ExtensionLine.parse(line));
                }
            }
            return draft;
        } catch (final IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static X509CertificateHolder sign(final X509v3CertificateBuilder draft, final PrivateKey issuerKey) {
        try {
            return draft.build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuerKey));
        } catch (final OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static KeyPair newKeys() {
        try {
            final KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static BigInteger newSerial() {
        return BigInteger.valueOf(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
    }

    private static SubjectPublicKeyInfo publicKey(final KeyPair keys) {
        return SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded());
    }

    private static X500Name name(final String commonName) {
        return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
    }

    private static byte[] readPem(final Path file) throws IOException {
        try (PemReader reader = new PemReader(Files.newBufferedReader(file))) {
            return reader.readPemObject().getContent();
        }
    }

    private static void writePem(final Path file, final String label, final byte[] content) throws IOException {
        final StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(label, content));
        }
        Files.writeString(file, text.toString());
    }
}
