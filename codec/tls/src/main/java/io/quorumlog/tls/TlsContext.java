package io.quorumlog.tls;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * The context that {@link TlsFiles} give. It is reloaded when the files change, so a certificate is renewed without a
 * restart. Connections keep the context with which they began. Thread-safe.
 */
public final class TlsContext {
    /** What JSSE passes to a trust manager in TLS 1.3. */
    static final String TLS_13_AUTH_TYPE = "UNKNOWN";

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
    private final CertificateUse use;
    private Contents contents;
    private Contents seen;

    /** What was wrong at the last check; null if nothing was. */
    private String trouble;

    private volatile Credentials current;

    private TlsContext(final TlsFiles files, final CertificateUse use, final Contents contents) throws IOException {
        this.files = files;
        this.use = use;
        this.contents = contents;
        this.seen = contents;
        current = load(contents);
    }

    /** @throws IOException in one line, which names the file and what is wrong with it */
    public static TlsContext open(final TlsFiles files) throws IOException {
        return open(files, CertificateUse.UNCHECKED);
    }

    /**
     * For a node. Files that a peer would refuse are loaded all the same: see {@link #warnings}.
     *
     * @throws IOException in one line, which names the file and what is wrong with it
     */
    public static TlsContext open(final TlsFiles files, final CertificateUse use) throws IOException {
        return new TlsContext(files, use, Contents.read(files));
    }

    public TlsFiles files() {
        return files;
    }

    /** What new connections are to use. */
    public SSLContext current() {
        return current.context();
    }

    /** Whether a CA was given. Without one, a client's certificate proves nothing: public CAs sign for anybody. */
    boolean hasSigners() {
        return files.ca() != null;
    }

    /** Verifies a client's chain against today's CAs. JSSE verifies nothing when a session is resumed. */
    void verifyClient(final X509Certificate[] chain) throws CertificateException {
        verifyDates(chain);
        current.trust().checkClientTrusted(chain, TLS_13_AUTH_TYPE);
    }

    /** JSSE ignores the dates of every certificate that is in {@code tls-ca}. OpenSSL does not. */
    void verifyDates(final X509Certificate[] chain) throws CertificateException {
        for (final X509Certificate certificate :
                new CertificatePaths(chain[0], List.of(chain), current.trusted()).verified()) {
            if (!CertificatePaths.isValid(certificate, Instant.now())) {
                throw new CertificateException(
                        "'" + CertificateNames.identity(certificate) + "' " + CertificatePaths.validity(certificate));
            }
        }
    }

    /** The certificates that handshakes depend on, this end's own first. */
    public List<CertificateExpiry> expiries() {
        return current.expiries();
    }

    /** Which connections fail with the files in use, and why; one line per reason. */
    public List<String> warnings() {
        final Credentials used = current;
        return Stream.concat(
                        used.defects().values().stream().map(defect -> "tls-cert=" + files.cert() + ": " + defect),
                        used.invalidCas().stream()
                                .map(ca -> CertificateExpiry.caName(ca, used.trusted()) + " "
                                        + CertificatePaths.validity(ca)
                                        + ", so certificates that it issued are refused"))
                .toList();
    }

    /**
     * Loads the files if they have changed. They are loaded by the second call that finds the same content, because
     * certificate and key can't be replaced at once.
     *
     * @return whether there is a new context
     * @throws IOException in one line, if the new files are invalid or a peer would refuse them: the old context stays.
     *     Thrown once for the same fault. Each call tries the files again, because a certificate may become valid.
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
        final Credentials renewed = load(found);
        final String regression = renewed.regressionFrom(current, Instant.now());
        if (regression != null) {
            throw found.cert.wrong(regression);
        }
        current = renewed;
        contents = found;
        return true;
    }

    private Credentials load(final Contents found) throws IOException {
        return Credentials.load(found.cert, found.key, found.ca, use);
    }
}
