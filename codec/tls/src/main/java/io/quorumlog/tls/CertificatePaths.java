package io.quorumlog.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The paths from a certificate to its root CA. Chain files come in any order, with duplicates and leftovers.
 *
 * @param file all certificates in {@code tls-cert}
 * @param trusted all certificates in {@code tls-ca}
 */
record CertificatePaths(X509Certificate leaf, List<X509Certificate> file, List<X509Certificate> trusted) {
    /** What is sent in a handshake. As in OpenSSL, missing intermediates are taken from {@code tls-ca}. */
    List<X509Certificate> sent() {
        final List<X509Certificate> path = path(file, trusted);
        path.removeIf(certificate -> isRoot(certificate) && !file.contains(certificate));
        return path;
    }

    /** What a peer with the same {@code tls-ca} verifies: it prefers its own copy of an issuer. */
    List<X509Certificate> verified() {
        return path(trusted, file);
    }

    private List<X509Certificate> path(final List<X509Certificate> preferred, final List<X509Certificate> others) {
        final List<X509Certificate> path = new ArrayList<>();
        X509Certificate next = leaf;
        while (next != null && !path.contains(next)) {
            final X509Certificate last = next;
            path.add(last);
            next = isRoot(last)
                    ? null
                    : issuer(last, preferred).or(() -> issuer(last, others)).orElse(null);
        }
        return path;
    }

    /** Of several copies of the issuer, the valid one that expires last. */
    private static Optional<X509Certificate> issuer(
            final X509Certificate certificate, final List<X509Certificate> candidates) {
        final Instant now = Instant.now();
        return candidates.stream()
                .filter(candidate -> isIssuedBy(certificate, candidate))
                .max(Comparator.comparing((final X509Certificate candidate) -> isValid(candidate, now))
                        .thenComparing(X509Certificate::getNotAfter));
    }

    static boolean isValid(final X509Certificate certificate, final Instant now) {
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && !now.isAfter(certificate.getNotAfter().toInstant());
    }

    static String validity(final X509Certificate certificate) {
        return "is valid only from " + certificate.getNotBefore().toInstant() + " to "
                + certificate.getNotAfter().toInstant();
    }

    static boolean isRoot(final X509Certificate certificate) {
        return isIssuedBy(certificate, certificate);
    }

    private static boolean isIssuedBy(final X509Certificate certificate, final X509Certificate issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (final GeneralSecurityException e) {
            return false;
        }
    }
}
