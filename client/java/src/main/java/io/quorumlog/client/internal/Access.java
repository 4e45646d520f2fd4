package io.quorumlog.client.internal;

import io.quorumlog.tls.TlsContext;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import javax.net.ssl.SSLContext;

/** Who the client is and whom it trusts, for each connection that it opens. Immutable but for files that change. */
public final class Access {
    /** Nobody in particular, for nodes that serve everybody. */
    public static final Access ANONYMOUS = new Access(null, null, null, false, true);

    private static final Logger LOG = System.getLogger("io.quorumlog.client.QuorumLogClient");

    /** For this long after a change, the files may be valid and yet incomplete, such as a chain without its end. */
    private static final Duration RENEWAL = Duration.ofSeconds(30);

    private volatile long renewalEndNs = System.nanoTime();
    private final Login login; // or null
    private final SSLContext tls; // what the program has made; or null
    private final TlsContext tlsFiles; // or null
    private final boolean hasCertificate;
    private final boolean verifiesHost;

    /** @param isOptional whether to continue if it is refused and the node serves the client anyway. */
    record Login(byte[] request, boolean isOptional) {}

    private Access(Login login, SSLContext tls, TlsContext tlsFiles, boolean hasCertificate, boolean verifiesHost) {
        this.login = login;
        this.tls = tls;
        this.tlsFiles = tlsFiles;
        this.hasCertificate = hasCertificate;
        this.verifiesHost = verifiesHost;
    }

    /**
     * The same with a user and a password.
     *
     * @throws IllegalArgumentException if one of them is missing, as when it comes from a variable that is not set.
     */
    public Access withUser(String user, String password) {
        if (user == null || user.isEmpty()) {
            throw new IllegalArgumentException("the user name is " + (user == null ? "null" : "empty"));
        }
        if (password == null || password.isEmpty()) {
            throw new IllegalArgumentException(
                    "the password of user '" + user + "' is " + (password == null ? "null" : "empty"));
        }
        return new Access(
                new Login(Requests.of("AUTH", user, password), false), tls, tlsFiles, hasCertificate, verifiesHost);
    }

    /** The same as the user {@code default}. The password may be meant for another program, so the login is optional. */
    public Access withPassword(String password) {
        return new Access(
                new Login(withUser("default", password).login.request, true),
                tls,
                tlsFiles,
                hasCertificate,
                verifiesHost);
    }

    /** The same with TLS, set up by the program. */
    public Access withTls(SSLContext context) {
        return new Access(login, context, null, false, true);
    }

    /** Like {@link #withTls(SSLContext)}, but without host name verification. Only for nodes on this machine. */
    public Access withTlsForAnyHost(SSLContext context) {
        return new Access(login, context, null, false, false);
    }

    /**
     * The same with TLS.
     *
     * @throws IOException in one line that names the file and what is wrong with it.
     */
    public Access withTls(TlsFiles files) throws IOException {
        return new Access(login, null, TlsContext.open(files), files.cert() != null, true);
    }

    /** The same with Java's default trust store, unless it has TLS already. */
    public Access requiringTls() {
        return tls == null && tlsFiles == null ? withTls(defaultTls()) : this;
    }

    static SSLContext defaultTls() {
        try {
            return SSLContext.getDefault();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException("can't read Java's default trust store: " + e.getMessage(), e);
        }
    }

    /** Whether the nodes may allow it more than others. */
    public boolean isSomebody() {
        return login != null || hasCertificate;
    }

    public boolean isRenewingTls() {
        return renewalEndNs - System.nanoTime() > 0;
    }

    /** Names the files, for the end of an error message. */
    public String describeTlsFiles() {
        if (tlsFiles == null) {
            return "";
        }
        TlsFiles files = tlsFiles.files();
        String trust = files.ca() == null ? "Java's default trust store" : "tls-ca=" + files.ca();
        return "; this client uses " + trust + (files.cert() == null ? "" : " and tls-cert=" + files.cert());
    }

    boolean verifiesHost() {
        return verifiesHost;
    }

    /** The request that makes the client known; null if there is none. */
    Login login() {
        return login;
    }

    /** For a new connection, by the files as they are now; null: plain. */
    SSLContext tls() {
        if (tlsFiles == null) {
            return tls;
        }
        try {
            boolean isRenewed = tlsFiles.renew();
            if (isRenewed || tlsFiles.renew()) { // It takes what it finds twice.
                renewalEndNs = Deadlines.after(RENEWAL);
            }
        } catch (IOException e) {
            renewalEndNs = Deadlines.after(RENEWAL);
            LOG.log(Level.WARNING, "TLS reload failed, keeping the previous certificates: {0}", e.getMessage());
        }
        return tlsFiles.current();
    }
}
