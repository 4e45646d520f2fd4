package io.quorumlog.client.cli.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.ds.PGSimpleDataSource;

/** Reads the database's URL, in the form of JDBC or of libpq. No error quotes it, because it may have a password. */
final class DatabaseUrl {
    private static final String VARIABLE = "QUORUMLOG_OUTBOX_URL";
    private static final String EXPECTED = "set it to postgresql://HOST:PORT/DATABASE?user=NAME, or to a JDBC URL";

    private static final Pattern SCHEME = Pattern.compile("(?:jdbc:)?(\\w+)[\\w+:]*://|jdbc:(\\w+):");

    /** It is strict, so that no part of a password with special characters is taken for a host or a database, which errors name. */
    private static final Pattern URL = Pattern.compile("(?:jdbc:)?postgres(?:ql)?(?:\\+\\w+)?://"
            + "(?:(?<user>[^:/?]*)(?::(?<password>[^/?]*))?@)?"
            + "(?<address>[\\w.,:\\[\\]-]+/[^?@=]*(?:\\?\\w+=.*)?)");

    /** The driver logs a URL that it can't parse. This reference keeps the logger's level. */
    private static final Logger DRIVER_LOG = Logger.getLogger("org.postgresql");

    private static final int LOGIN_TIMEOUT_SECONDS = 30;

    private DatabaseUrl() {}

    static PGSimpleDataSource dataSource(final Map<String, String> environment) {
        DRIVER_LOG.setLevel(Level.OFF);
        final String url = environment.getOrDefault(VARIABLE, "").strip();
        if (url.isEmpty()) {
            throw new IllegalArgumentException(VARIABLE + " is not set; " + EXPECTED);
        }
        requirePostgres(url);
        final PGSimpleDataSource source = parse(url);
        if (source.getPassword() == null) {
            source.setPassword(environment.get("PGPASSWORD"));
        }
        if (source.getSocketTimeout() == 0) {
            source.setSocketTimeout(LOGIN_TIMEOUT_SECONDS);
        }
        return source;
    }

    private static void requirePostgres(final String url) {
        final Matcher scheme = SCHEME.matcher(url);
        if (!scheme.lookingAt()) {
            throw invalid();
        }
        final String product = Objects.requireNonNullElse(scheme.group(1), scheme.group(2));
        if (!product.startsWith("postgres")) {
            throw new IllegalArgumentException("the outbox needs PostgreSQL, but " + VARIABLE + " is for " + product
                    + "; with other databases, send jobs after the commit");
        }
    }

    private static PGSimpleDataSource parse(final String url) {
        final Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw invalid();
        }
        final PGSimpleDataSource source = new PGSimpleDataSource();
        try {
            source.setUrl("jdbc:postgresql://" + parts.group("address"));
            if (parts.group("user") != null) {
                source.setUser(decode(parts.group("user")));
            }
            if (parts.group("password") != null) {
                source.setPassword(decode(parts.group("password")));
            }
        } catch (IllegalArgumentException e) {
            throw invalid();
        }
        return source;
    }

    private static String decode(final String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    }

    private static IllegalArgumentException invalid() {
        return new IllegalArgumentException(VARIABLE + " is not a valid URL; " + EXPECTED
                + ". Percent-encode a password's special characters, or put it in PGPASSWORD");
    }

    static String describe(final PGSimpleDataSource source) {
        return "the database '" + source.getDatabaseName() + "' on " + source.getServerNames()[0] + ":"
                + source.getPortNumbers()[0];
    }
}
