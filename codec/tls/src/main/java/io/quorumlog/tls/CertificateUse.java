package io.quorumlog.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509TrustManager;

/**
 * What a node uses its certificate for, and so what its peers will check.
 *
 * @param memberHost the host that other members expect in it; null if members do not use TLS
 * @param clientHost the host to which clients are directed; null if clients do not use TLS
 */
public record CertificateUse(String memberHost, String clientHost) {
    /** Checks nothing. A client learns from the node's answer what is wrong. */
    static final CertificateUse UNCHECKED = new CertificateUse(null, null);

    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final String ANY_USAGE = "2.5.29.37.0";

    /** Why a peer refuses a certificate. */
    enum Defect {
        NO_SERVER_AUTH,
        NO_CLIENT_AUTH,
        INVALID_ISSUER,
        UNTRUSTED,
        WRONG_MEMBER_HOST,
        WRONG_CLIENT_HOST
    }

    /**
     * Each reason for which a peer would refuse the certificate, as the rest of a sentence that begins with its file.
     *
     * @param trust what other members verify it with, given the same {@code tls-ca}
     */
    Map<Defect, String> defects(final CertificatePaths paths, final X509TrustManager trust) {
        final Map<Defect, String> defects = new EnumMap<>(Defect.class);
        if (equals(UNCHECKED)) {
            return defects;
        }
        final X509Certificate leaf = paths.leaf();
        if (!allows(leaf, SERVER_AUTH)) {
            defects.put(Defect.NO_SERVER_AUTH, "lacks the extended key usage serverAuth, so no peer accepts it");
        }
        for (final X509Certificate issuer : paths.verified()) {
            if (!CertificatePaths.isValid(issuer, Instant.now())) {
                defects.put(
                        Defect.INVALID_ISSUER,
                        "depends on " + CertificateExpiry.caName(issuer, paths.trusted()) + ", which "
                                + CertificatePaths.validity(issuer));
            }
        }
        if (memberHost != null) {
            verifyAsMember(paths, trust, defects);
        }
        if (memberHost != null && !CertificateNames.isFor(leaf, memberHost)) {
            defects.put(Defect.WRONG_MEMBER_HOST, wrongHost(leaf, memberHost, "other members"));
        }
        if (clientHost != null && !clientHost.equals(memberHost) && !CertificateNames.isFor(leaf, clientHost)) {
            defects.put(Defect.WRONG_CLIENT_HOST, wrongHost(leaf, clientHost, "clients that verify host names"));
        }
        return defects;
    }

    private static void verifyAsMember(
            final CertificatePaths paths, final X509TrustManager trust, final Map<Defect, String> defects) {
        final X509Certificate[] chain = paths.sent().toArray(X509Certificate[]::new);
        try {
            trust.checkServerTrusted(chain, TlsContext.TLS_13_AUTH_TYPE);
            trust.checkClientTrusted(chain, TlsContext.TLS_13_AUTH_TYPE);
        } catch (final CertificateException e) {
            if (!allows(paths.leaf(), CLIENT_AUTH)) {
                defects.put(
                        Defect.NO_CLIENT_AUTH,
                        "lacks the extended key usage clientAuth, so other members refuse this node's connections"
                                + " (public CAs issue serverAuth only; tls-peers needs a private CA)");
            } else if (defects.isEmpty()) {
                defects.put(
                        Defect.UNTRUSTED,
                        "fails verification against tls-ca, so other members refuse it (" + rootCause(e) + ")");
            }
        }
    }

    private static String wrongHost(final X509Certificate leaf, final String host, final String peers) {
        return "has no subject alternative name " + host + " (it is for " + CertificateNames.describe(leaf) + "), so "
                + peers + " refuse it";
    }

    private static boolean allows(final X509Certificate certificate, final String usage) {
        try {
            final List<String> usages = certificate.getExtendedKeyUsage();
            return usages == null || usages.contains(usage) || usages.contains(ANY_USAGE);
        } catch (final CertificateParsingException e) {
            return false;
        }
    }

    private static String rootCause(final Throwable thrown) {
        return thrown.getCause() == null ? thrown.getMessage() : rootCause(thrown.getCause());
    }
}
