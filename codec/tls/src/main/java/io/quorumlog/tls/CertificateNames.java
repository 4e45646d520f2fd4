package io.quorumlog.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** For whom a certificate is. No name is ever looked up. */
public final class CertificateNames {
    private static final int EMAIL = 1;
    private static final int DNS_NAME = 2;
    private static final int URI = 6;
    private static final int IP_ADDRESS = 7;

    private static final byte[] COMMON_NAME_OID = {0x55, 4, 3};
    private static final int TELETEX_STRING = 0x14;
    private static final int UNIVERSAL_STRING = 0x1C;
    private static final int BMP_STRING = 0x1E;

    private CertificateNames() {}

    /**
     * The name by which a certificate identifies a user: its common name, else its first URI, DNS or email alternative name,
     * else its whole subject.
     */
    public static String identity(final X509Certificate certificate) {
        final String commonName = commonName(certificate);
        if (commonName != null) {
            return commonName;
        }
        for (final int kind : List.of(URI, DNS_NAME, EMAIL)) {
            for (final List<?> name : alternativeNames(certificate)) {
                if ((Integer) name.get(0) == kind) {
                    return (String) name.get(1);
                }
            }
        }
        return certificate.getSubjectX500Principal().getName();
    }

    /**
     * The subject's most specific common name, as in etcd and NATS: Active Directory writes {@code CN=app,CN=Users,DC=corp}.
     * Null if there is none. It is read from DER, because Java garbles some string types when it prints a subject.
     */
    private static String commonName(final X509Certificate certificate) {
        String last = null;
        for (final Der part : Der.sequence(certificate.getSubjectX500Principal().getEncoded())) {
            for (final Der attribute : part.elements()) {
                final List<Der> typeAndValue = attribute.elements();
                if (typeAndValue.size() == 2
                        && Arrays.equals(typeAndValue.get(0).content(), COMMON_NAME_OID)) {
                    last = text(typeAndValue.get(1));
                }
            }
        }
        return last;
    }

    private static String text(final Der value) {
        final Charset charset = switch (value.tag()) {
            case TELETEX_STRING -> StandardCharsets.ISO_8859_1;
            case BMP_STRING -> StandardCharsets.UTF_16BE;
            case UNIVERSAL_STRING -> Charset.forName("UTF-32BE");
            default -> StandardCharsets.UTF_8;
        };
        return new String(value.content(), charset);
    }

    /**
     * Whether a certificate is for this host, by its alternative names. The common name does not count, as everywhere
     * today.
     *
     * @param host a name, or an address in digits without brackets
     */
    public static boolean isFor(final X509Certificate certificate, final String host) {
        final boolean isAddress = isAddress(host);
        for (final List<?> name : alternativeNames(certificate)) {
            final int kind = (Integer) name.get(0);
            if (kind == IP_ADDRESS && isAddress && isSameAddress(host, (String) name.get(1))) {
                return true;
            }
            if (kind == DNS_NAME && !isAddress && covers((String) name.get(1), host)) {
                return true;
            }
        }
        return false;
    }

    /** All that a certificate is for, in words. */
    public static String describe(final X509Certificate certificate) {
        final List<String> names = new ArrayList<>();
        for (final List<?> name : alternativeNames(certificate)) {
            final int kind = (Integer) name.get(0);
            if (kind == DNS_NAME || kind == IP_ADDRESS) {
                names.add((String) name.get(1));
            }
        }
        return names.isEmpty() ? identity(certificate) : String.join(", ", names);
    }

    private static Collection<List<?>> alternativeNames(final X509Certificate certificate) {
        try {
            final Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? List.of() : names;
        } catch (final CertificateParsingException e) {
            return List.of();
        }
    }

    /** A star stands for one whole label, the first. */
    private static boolean covers(final String pattern, final String host) {
        final String wanted = withoutLastDot(host);
        final String given = withoutLastDot(pattern);
        if (!given.startsWith("*.")) {
            return given.equals(wanted);
        }
        final int firstDot = wanted.indexOf('.');
        return firstDot > 0 && given.indexOf('.', 2) > 0 && given.substring(1).equals(wanted.substring(firstDot));
    }

    private static String withoutLastDot(final String name) {
        final String lower = name.toLowerCase(Locale.ROOT);
        return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
    }

    private static boolean isAddress(final String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
    }

    private static boolean isSameAddress(final String one, final String other) {
        try {
            return InetAddress.getByName(one).equals(InetAddress.getByName(other));
        } catch (final UnknownHostException e) {
            return false;
        }
    }
}
