package io.quorumlog.client.internal;

import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;

/**
 * What a program was told of how to reach a guarded cluster: by flags, or else by variables of the environment. A
 * password has no flag, for everybody on a machine sees its programs' arguments.
 */
public final class AccessOptions {
    private static final String VARIABLE_PREFIX = "QUORUMLOG_";
    private static final String PASSWORD = VARIABLE_PREFIX + "PASSWORD";
    private static final String YES = "yes";
    private static final String NO = "no";

    /** A flag; a variable of the same name stands in for it. */
    public enum Flag {
        TLS_CA("FILE", "use TLS and trust the CA certificates in this file (PEM)"),
        TLS("", "use TLS with Java's default trust store"),
        TLS_CERT("FILE", "use TLS and present this client certificate (PEM)"),
        TLS_KEY("FILE", "unencrypted private key for --tls-cert (PEM)"),
        USER(
                "NAME",
                "authenticate as this user; the password is read from " + PASSWORD
                        + " or prompted for; a password without a user name is sent for the user 'default'");

        private final String valueName;
        private final String description;

        Flag(String valueName, String description) {
            this.valueName = valueName;
            this.description = description;
        }

        /** With its two dashes. */
        public String text() {
            return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** Empty: it takes no value. */
        public String valueName() {
            return valueName;
        }

        public String description() {
            return description + " [" + variable() + "]";
        }

        private String variable() {
            return VARIABLE_PREFIX + name();
        }
    }

    private final TlsFiles tlsFiles; // null: none
    private final boolean hasTls;
    private final String user; // null: none
    private final String password;

    private AccessOptions(TlsFiles tlsFiles, boolean hasTls, String user, String password) {
        this.tlsFiles = tlsFiles;
        this.hasTls = hasTls;
        this.user = user;
        this.password = password;
    }

    /**
     * @param given the values of the flags that were given, by their {@linkplain Flag#text texts}.
     * @param environment as of {@link System#getenv()}.
     * @param askPassword asks for the password of a user; gives null if there is nobody to be asked.
     * @throws IllegalArgumentException if something is missing; the message says what.
     */
    public static AccessOptions of(
            Map<String, String> given, Map<String, String> environment, UnaryOperator<String> askPassword) {
        Path ca = file(Flag.TLS_CA, given, environment);
        Path cert = file(Flag.TLS_CERT, given, environment);
        Path key = file(Flag.TLS_KEY, given, environment);
        if (cert == null != (key == null)) {
            throw new IllegalArgumentException(
                    Flag.TLS_CERT.text() + " and " + Flag.TLS_KEY.text() + " must be used together; "
                            + (cert == null ? Flag.TLS_CERT : Flag.TLS_KEY).text() + " is missing");
        }
        String tls = value(Flag.TLS, given, environment);
        if (tls != null && !tls.equals(YES) && !tls.equals(NO)) {
            throw new IllegalArgumentException(Flag.TLS.variable() + "=" + tls + ": must be " + YES + " or " + NO);
        }
        // The files may be a node's, whose client port speaks no TLS. Those that a flag names are meant.
        boolean isAskedFor =
                value(Flag.TLS_CA, given, Map.of()) != null || value(Flag.TLS_CERT, given, Map.of()) != null;
        boolean hasFiles = isAskedFor || (ca != null || cert != null) && !NO.equals(tls);
        TlsFiles files = hasFiles ? new TlsFiles(cert, key, ca) : null;
        boolean hasTls = YES.equals(tls);
        String user = value(Flag.USER, given, environment);
        String password = environment.getOrDefault(PASSWORD, "");
        if (user == null) {
            return new AccessOptions(files, hasTls, null, password.isEmpty() ? null : password);
        }
        if (password.isEmpty()) {
            password = askPassword.apply(user);
        }
        if (password == null || password.isEmpty()) {
            throw new IllegalArgumentException("user '" + user + "' needs a password: set " + PASSWORD
                    + ", or run in a terminal to be prompted for it");
        }
        return new AccessOptions(files, hasTls, user, password);
    }

    private static Path file(Flag flag, Map<String, String> given, Map<String, String> environment) {
        String value = value(flag, given, environment);
        try {
            return value == null ? null : Path.of(value);
        } catch (InvalidPathException e) {
            // Its message quotes the value, which may be a key.
            throw new InvalidPathException(flag.text(), "the value is not the path of a file (" + e.getReason() + ")");
        }
    }

    private static String value(Flag flag, Map<String, String> given, Map<String, String> environment) {
        String value = given.getOrDefault(flag.text(), environment.get(flag.variable()));
        return value == null || value.isEmpty() ? null : value;
    }

    /** Null: there are none. */
    public TlsFiles tlsFiles() {
        return tlsFiles;
    }

    /** For TLS without such files; null: plain, or the files say how. */
    public SSLContext tls() {
        return hasTls && tlsFiles == null ? Access.defaultTls() : null;
    }

    /** Null: the program is nobody in particular. */
    public String user() {
        return user;
    }

    /** Null: there is none. Without a {@link #user}, it is the password of {@code default}. */
    public String password() {
        return password;
    }

    /**
     * The same for connections to single nodes.
     *
     * @throws IllegalArgumentException if a file can't be used; the message names it.
     */
    public Access access() {
        Access access = Access.ANONYMOUS;
        if (password != null) {
            access = user == null ? access.withPassword(password) : access.withUser(user, password);
        }
        if (tlsFiles == null) {
            return hasTls ? access.withTls(tls()) : access;
        }
        try {
            return access.withTls(tlsFiles);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
