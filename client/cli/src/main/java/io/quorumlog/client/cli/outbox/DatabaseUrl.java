package io.quorumlog.client.cli.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.Driver;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

/** Reads the database's URL, in the form of JDBC or of libpq. No error quotes it, because it may have a password. */
final class DatabaseUrl {
    static final String VARIABLE = "QUORUMLOG_OUTBOX_URL";
    private static final String EXPECTED = "set it to postgresql://HOST:PORT/DATABASE?user=NAME, or to a JDBC URL";

    private static final Pattern SCHEME = Pattern.compile("(?:jdbc:)?(\\w+)[\\w+:]*://|jdbc:(\\w+):");

    /** It is strict, so that no part of a password with special characters is taken for a host or a database, which errors name. */
    private static final Pattern URL = Pattern.compile("(?<jdbc>jdbc:)?postgres(?:ql)?(?<dialect>\\+\\w+)?://"
            + "(?:(?<user>[^:/?]*)(?::(?<password>[^/?]*))?@)?"
            + "(?<hosts>[\\w.,:\\[\\]-]+)/(?<database>[^?@=]*)(?<query>\\?\\w+=.*|)");

    /** What looks like the first parameter is the end of a password with / and ?, and then the real address. */
    private static final Pattern PASSWORD_AS_QUERY = Pattern.compile("\\?(\\w+)=[^&]*@[\\w.,:\\[\\]-]+/");

    /** The driver logs a URL that it can't parse. This reference keeps the logger's level. */
    private static final Logger DRIVER_LOG = Logger.getLogger("org.postgresql");

    private static final int LOGIN_TIMEOUT_SECONDS = 30;

    private DatabaseUrl() {}

    static PGSimpleDataSource dataSource(final Map<String, String> environment, final Consumer<String> warnings) {
        DRIVER_LOG.setLevel(Level.OFF);
        final String url = environment.getOrDefault(VARIABLE, "").strip();
        if (url.isEmpty()) {
            throw new IllegalArgumentException(VARIABLE + " is not set; " + EXPECTED);
        }
        requirePostgres(url);
        final Matcher parts = URL.matcher(url);
        if (!parts.matches() || hasPasswordAsQuery(parts)) {
            throw invalid();
        }
        final Properties driver = parse(parts);
        addLibpqSettings(driver, parts, new LibpqSources(environment, warnings));
        final PGSimpleDataSource source = new FailoverDataSource();
        for (final PGProperty property : PGProperty.values()) {
            source.setProperty(property, property.getOrDefault(driver));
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

    private static boolean hasPasswordAsQuery(final Matcher parts) {
        final Matcher query = PASSWORD_AS_QUERY.matcher(parts.group("query"));
        return query.lookingAt() && PGProperty.forName(query.group(1)) == null;
    }

    private static boolean hasParameter(final Matcher parts, final String name) {
        return parts.group("query").matches("(\\?|.*&)" + name + "=.*");
    }

    private static boolean isJdbc(final Matcher parts) {
        return parts.group("jdbc") != null;
    }

    /** The driver reads a + as a space, and libpq reads it as a plus sign. SQLAlchemy reads it as a space only in a parameter. */
    private static String forDriver(final Matcher parts) {
        final boolean isLibpq = !isJdbc(parts) && parts.group("dialect") == null;
        final String database = isJdbc(parts) ? parts.group("database") : encodePlus(parts.group("database"));
        final String query = isLibpq ? encodePlus(parts.group("query")) : parts.group("query");
        return "jdbc:postgresql://" + parts.group("hosts") + "/" + database + query;
    }

    private static Properties parse(final Matcher parts) {
        final Properties driver = Driver.parseURL(forDriver(parts), null);
        if (driver == null && hasParameter(parts, "service")) {
            throw new IllegalArgumentException("the JDBC driver can't read " + VARIABLE
                    + " or its service; name the service in PGSERVICE instead");
        }
        if (driver == null) {
            throw invalid();
        }
        try {
            if (parts.group("user") != null) {
                PGProperty.USER.set(driver, decode(parts.group("user")));
            }
            if (parts.group("password") != null) {
                PGProperty.PASSWORD.set(driver, decode(parts.group("password")));
            }
        } catch (IllegalArgumentException e) {
            throw invalid();
        }
        return driver;
    }

    private static void addLibpqSettings(final Properties driver, final Matcher parts, final LibpqSources sources) {
        final Map<String, LibpqSetting> settings = sources.read(driver, hasParameter(parts, "service"));
        removeOverriddenAddress(settings, parts);
        new DatabaseTls(settings, sources, driver).apply(isJdbc(parts));
        settings.keySet().removeAll(DatabaseTls.KEYWORDS);
        new DriverSettings(driver, sources.warnings()).apply(settings.values());

        final String password = sources.variable("PGPASSWORD");
        if (!password.isEmpty() && parts.group("password") == null && !hasParameter(parts, "password")) {
            final Object fromFile = driver.putIfAbsent(PGProperty.PASSWORD.getName(), password);
            if (fromFile != null && !fromFile.equals(password)) {
                sources.warnings().accept("PGPASSWORD is ignored; the password file or the service has another one");
            }
        }
    }

    /** Where libpq too would follow the URL, a variable needs no warning. */
    private static void removeOverriddenAddress(final Map<String, LibpqSetting> settings, final Matcher parts) {
        if (!parts.group("hosts").startsWith(":")) {
            settings.remove("host");
        }
        if (parts.group("hosts").matches(".*:\\d+(,.*)?") || hasParameter(parts, "port")) {
            settings.remove("port");
        }
        if (!parts.group("database").isEmpty() || hasParameter(parts, "dbname")) {
            settings.remove("dbname");
        }
    }

    private static String decode(final String text) {
        return URLDecoder.decode(encodePlus(text), UTF_8);
    }

    private static String encodePlus(final String text) {
        return text.replace("+", "%2B");
    }

    private static IllegalArgumentException invalid() {
        return new IllegalArgumentException(VARIABLE + " is not a valid URL; " + EXPECTED
                + ". Percent-encode a password's special characters, or put it in PGPASSWORD");
    }

    static String describe(final PGSimpleDataSource source) {
        final StringJoiner servers = new StringJoiner(",");
        for (int i = 0; i < source.getServerNames().length; i++) {
            servers.add(source.getServerNames()[i] + ":" + source.getPortNumbers()[i]);
        }
        return "the database '" + source.getDatabaseName() + "' on " + servers;
    }
}
