package io.quorumlog.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/**
 * The context that {@link TlsFiles} give, made anew when the files change: a certificate is renewed without a restart.
 * Connections keep the context with which they began. Thread-safe.
 */
public final class TlsContext {
    private static final char[] NO_PASSWORD = {};

    /** What was read last. */
    private record Contents(PemFile cert, PemFile key, PemFile ca) {
        static Contents read(final TlsFiles files) throws IOException {
            return new Contents(
                    files.cert() == null ? null : PemFile.read("tls-cert", files.cert()),
                    files.key() == null ? null : PemFile.read("tls-key", files.key()),
                    files.ca() == null ? null : PemFile.read("tls-ca", files.ca()));
        }

        boolean areSame(final Contents other) {
            return isSame(cert, other.cert) && isSame(key, other.key) && isSame(ca, other.ca);
        }

        private static boolean isSame(final PemFile one, final PemFile other) {
            return one == null ? other == null : one.hasSameContent(other);
        }
    }

    private final TlsFiles files;
    private Contents contents;
    private Contents seen;
    /** What was wrong at the last look; null if nothing was. */
    private String trouble;

    private volatile SSLContext current;
    private volatile Instant expiry;

    private TlsContext(final TlsFiles files, final Contents contents) throws IOException {
        this.files = files;
        this.contents = contents;
        this.seen = contents;
        take(contents);
    }

    /** @throws IOException in one line, which names the file and what is wrong with it */
    public static TlsContext open(final TlsFiles files) throws IOException {
        return new TlsContext(files, Contents.read(files));
    }

    /** What new connections are to use. */
    public SSLContext current() {
        return current;
    }

    /** Whether a CA was given. Without one, certificates of other ends prove nothing: Java's own signers sign for anybody. */
    boolean hasSigners() {
        return files.ca() != null;
    }

    /** Until when this end's certificate is valid; null without one. */
    public Instant expiry() {
        return expiry;
    }

    /**
     * Looks whether the files have changed, and takes what they hold. They are taken at the second look that finds the same,
     * because certificate and key can't be replaced at once.
     *
     * @return whether there is a new context
     * @throws IOException in one line, if there is something wrong with the new files: the old context stays. Thrown once
     *     for the same fault. The files are tried again at each look, because a certificate may become valid.
     */
    public synchronized boolean renew() throws IOException {
        final String told = trouble;
        trouble = null;
        try {
            return takeIfChanged();
        } catch (final IOException e) {
            trouble = String.valueOf(e.getMessage());
            if (trouble.equals(told)) {
                return false;
            }
            throw e;
        }
    }

    private boolean takeIfChanged() throws IOException {
        final Contents found = Contents.read(files);
        final boolean isSteady = found.areSame(seen);
        seen = found;
        if (!isSteady || found.areSame(contents)) {
            return false;
        }
        take(found);
        contents = found;
        return true;
    }

    private void take(final Contents found) throws IOException {
        final List<X509Certificate> chain = found.cert == null ? List.of() : found.cert.certificates();
        final KeyManager[] keys = found.cert == null ? null : keyManagers(found, chain);
        final TrustManager[] signers = found.ca == null ? null : trustManagers(found.ca);
        try {
            final SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, signers, null);
            current = context;
            expiry = chain.isEmpty() ? null : chain.get(0).getNotAfter().toInstant();
        } catch (final GeneralSecurityException e) {
            throw new IOException("TLS can't begin: " + e.getMessage(), e);
        }
    }

    private static KeyManager[] keyManagers(final Contents found, final List<X509Certificate> chain)
            throws IOException {
        final X509Certificate own = chain.get(0);
        final Instant now = Instant.now();
        if (now.isAfter(own.getNotAfter().toInstant())) {
            throw found.cert.wrong("has expired on " + day(own.getNotAfter().toInstant()));
        }
        if (now.isBefore(own.getNotBefore().toInstant())) {
            throw found.cert.wrong("is valid only from "
                    + day(own.getNotBefore().toInstant()) + " on; is this machine's clock right?");
        }
        final PrivateKey key = found.key.key();
        try {
            if (!isPair(key, own)) {
                throw found.key.wrong("is not the key of " + found.cert.setting() + "=" + found.cert.path()
                        + (chain.size() > 1 ? ", or that does not begin with this end's own certificate" : ""));
            }
            final KeyStore store = emptyStore();
            store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(new X509Certificate[0]));
            final KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, NO_PASSWORD);
            return factory.getKeyManagers();
        } catch (final GeneralSecurityException e) {
            throw found.key.wrong("can't be taken: " + e.getMessage());
        }
    }

    private static TrustManager[] trustManagers(final PemFile ca) throws IOException {
        try {
            final KeyStore store = emptyStore();
            int count = 0;
            for (final X509Certificate signer : ca.certificates()) {
                store.setCertificateEntry("signer" + count, signer);
                count++;
            }
            final TrustManagerFactory factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (final GeneralSecurityException e) {
            throw ca.wrong("can't be taken: " + e.getMessage());
        }
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        final KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }

    /** Whether what this key signs is valid by that certificate. */
    private static boolean isPair(final PrivateKey key, final X509Certificate certificate)
            throws GeneralSecurityException {
        final String kind = certificate.getPublicKey().getAlgorithm();
        if (!kind.equals(key.getAlgorithm())) {
            return false;
        }
        final String algorithm = switch (kind) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            case "EdDSA" -> "EdDSA";
            default -> null;
        };
        if (algorithm == null) {
            return true; // The first connection will tell.
        }
        final byte[] text = {1, 2, 3};
        final Signature signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(text);
        final byte[] signature = signer.sign();
        signer.initVerify(certificate.getPublicKey());
        signer.update(text);
        return signer.verify(signature);
    }

    private static String day(final Instant instant) {
        return instant.atOffset(ZoneOffset.UTC).toLocalDate().toString();
    }
}
