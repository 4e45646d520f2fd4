package io.quorumlog.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * When one of the certificates expires that handshakes depend on.
 *
 * @param name which certificate, and in which file, for messages
 * @param warnFrom when its renewal is overdue
 */
public record CertificateExpiry(String name, Instant warnFrom, Instant notAfter) {
    private static final Duration LONGEST_NOTICE = Duration.ofDays(14);

    /** cert-manager and ACME clients renew while a third of the lifetime is left, so they are done before this. */
    private static final int NOTICE_DIVISOR = 4;

    /** This end's certificate, its issuers, and the other CAs in {@code tls-ca} that are still in force. */
    static List<CertificateExpiry> of(
            final List<X509Certificate> path, final List<X509Certificate> trusted, final Instant now) {
        final List<CertificateExpiry> all = new ArrayList<>();
        for (final X509Certificate certificate : path) {
            all.add(of(all.isEmpty() ? "tls-cert" : caName(certificate, trusted), certificate));
        }
        for (final X509Certificate ca : trusted) {
            // Bundles keep CAs that had expired or were renewed before they were loaded. Those raise no alert.
            if (!path.contains(ca) && CertificatePaths.isValid(ca, now) && !isRenewed(ca, trusted)) {
                all.add(of(caName(ca, trusted), ca));
            }
        }
        return all;
    }

    static String caName(final X509Certificate ca, final List<X509Certificate> trusted) {
        return "the CA '" + CertificateNames.identity(ca) + "' in " + (trusted.contains(ca) ? "tls-ca" : "tls-cert");
    }

    static boolean isRenewed(final X509Certificate ca, final List<X509Certificate> trusted) {
        return trusted.stream()
                .anyMatch(other -> other.getSubjectX500Principal().equals(ca.getSubjectX500Principal())
                        && other.getNotAfter().after(ca.getNotAfter()));
    }

    private static CertificateExpiry of(final String name, final X509Certificate certificate) {
        final Instant notAfter = certificate.getNotAfter().toInstant();
        final Duration share = Duration.between(certificate.getNotBefore().toInstant(), notAfter)
                .dividedBy(NOTICE_DIVISOR);
        return new CertificateExpiry(
                name, notAfter.minus(share.compareTo(LONGEST_NOTICE) < 0 ? share : LONGEST_NOTICE), notAfter);
    }
}
