package io.quorumlog.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * One version of certificate, key and CAs, ready for handshakes.
 *
 * @param trust null without {@code tls-ca}
 * @param path this end's certificate and its issuers; empty without {@code tls-cert}
 * @param defects why peers refuse the certificate
 */
record Credentials(
        SSLContext context,
        X509TrustManager trust,
        List<X509Certificate> path,
        List<X509Certificate> trusted,
        Map<CertificateUse.Defect, String> defects,
        Instant loaded) {
    private static final char[] NO_PASSWORD = {};

    private record Identity(PrivateKey key, CertificatePaths paths) {}

    /** Each file may be null; {@code cert} and {@code key} go together. */
    static Credentials load(final PemFile cert, final PemFile key, final PemFile ca, final CertificateUse use)
            throws IOException {
        final List<X509Certificate> trusted = ca == null ? List.of() : ca.certificates();
        final Identity own = cert == null ? null : identity(cert, key, trusted);
        try {
            final X509TrustManager trust = ca == null ? null : trustManager(trusted);
            final SSLContext context = SSLContext.getInstance("TLS");
            context.init(own == null ? null : keyManagers(own), ca == null ? null : new TrustManager[] {trust}, null);
            return own == null
                    ? new Credentials(context, trust, List.of(), trusted, Map.of(), Instant.now())
                    : new Credentials(
                            context,
                            trust,
                            own.paths.verified(),
                            trusted,
                            use.defects(own.paths, trust),
                            Instant.now());
        } catch (final GeneralSecurityException e) {
            throw new IOException("can't initialize TLS: " + e.getMessage(), e);
        }
    }

    List<CertificateExpiry> expiries() {
        return CertificateExpiry.of(path, trusted, loaded);
    }

    /** The CAs, other than this end's own issuers, that were not valid when they were loaded. */
    List<X509Certificate> invalidCas() {
        return trusted.stream()
                .filter(ca -> !path.contains(ca)
                        && !CertificatePaths.isValid(ca, loaded)
                        && !CertificateExpiry.isRenewed(ca, trusted))
                .toList();
    }

    /**
     * Why these must not replace the credentials in use; null if they may. A defect that both have is no reason, because
     * the setup may work in spite of it, and anything is better than an expired certificate.
     */
    String regressionFrom(final Credentials old, final Instant now) {
        if (!old.path.isEmpty() && !CertificatePaths.isValid(old.path.get(0), now)) {
            return null;
        }
        return defects.entrySet().stream()
                .filter(defect -> !old.defects.containsKey(defect.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(
                        hasLostItsChain(old)
                                ? "lacks the intermediate certificates that the old one had, so clients can't verify it; use the full chain, or append its issuer"
                                : null);
    }

    /** As with certbot's cert.pem in place of fullchain.pem. Whom clients trust is not known here, so this only compares. */
    private boolean hasLostItsChain(final Credentials old) {
        return path.size() == 1
                && !CertificatePaths.isRoot(path.get(0))
                && old.path.size() > 1
                && !CertificatePaths.isRoot(old.path.get(1));
    }

    /** Finds the certificate that belongs to the key; of several, the first that is valid. */
    private static Identity identity(final PemFile cert, final PemFile key, final List<X509Certificate> trusted)
            throws IOException {
        final List<X509Certificate> certificates = cert.certificates();
        final EncodedKey encoded = key.key();
        final Instant now = Instant.now();
        IOException refusal = null;
        for (final X509Certificate certificate : certificates) {
            try {
                final PrivateKey matching = encoded.matching(certificate.getPublicKey());
                if (matching != null && CertificatePaths.isValid(certificate, now)) {
                    return new Identity(matching, new CertificatePaths(certificate, certificates, trusted));
                }
                if (matching != null) {
                    refusal = cert.wrong(invalidity(certificate, now));
                }
            } catch (final GeneralSecurityException e) {
                if (refusal == null) {
                    refusal = cert.wrong("has a key type that Java does not support (" + e.getMessage()
                            + "); use RSA, EC on P-256, P-384 or P-521, or Ed25519");
                }
            }
        }
        throw refusal != null ? refusal : key.wrong("is not the key of " + cert.setting() + "=" + cert.path());
    }

    private static String invalidity(final X509Certificate certificate, final Instant now) {
        final Instant notBefore = certificate.getNotBefore().toInstant();
        return now.isBefore(notBefore)
                ? "is not valid until " + notBefore + "; check this machine's clock"
                : "expired on " + certificate.getNotAfter().toInstant();
    }

    private static KeyManager[] keyManagers(final Identity own) throws GeneralSecurityException, IOException {
        final KeyStore store = emptyStore();
        store.setKeyEntry("own", own.key, NO_PASSWORD, own.paths.sent().toArray(X509Certificate[]::new));
        final KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    private static X509TrustManager trustManager(final List<X509Certificate> trusted)
            throws GeneralSecurityException, IOException {
        final KeyStore store = emptyStore();
        for (int i = 0; i < trusted.size(); i++) {
            store.setCertificateEntry("ca" + i, trusted.get(i));
        }
        final TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        final KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        return store;
    }
}
