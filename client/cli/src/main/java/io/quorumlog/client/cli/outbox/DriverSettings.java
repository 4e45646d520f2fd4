package io.quorumlog.client.cli.outbox;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import org.postgresql.PGProperty;

/** Translates libpq's settings for the JDBC driver, which silently drops what it does not know. */
final class DriverSettings {
    private static final List<String> AUTHENTICATION_METHODS =
            List.of("none", "password", "md5", "gss", "sspi", "scram-sha-256");

    private static final String UNSUPPORTED = "the JDBC driver does not support it";

    private final Properties driver;
    private final Consumer<String> warnings;
    private int unknownParameters;

    /** The properties start as those of the URL, and receive the translations. */
    DriverSettings(final Properties driver, final Consumer<String> warnings) {
        this.driver = driver;
        this.warnings = warnings;
    }

    /** Honors each setting, refuses it if security depends on it, or warns of it. */
    void apply(final Collection<LibpqSetting> settings) {
        settings.forEach(this::applySecurity);
        if (driver.getProperty(PGProperty.PG_HOST.getName(), "").contains(",")) {
            // While there is no primary, a standby can still tell the status.
            driver.putIfAbsent(PGProperty.TARGET_SERVER_TYPE.getName(), "preferPrimary");
        }
        if (unknownParameters > 0) {
            warnings.accept(
                    "unknown parameters in the URL are ignored: " + unknownParameters
                            + ". Their names could be part of a password; check their spelling, and write a password's & as %26");
        }
    }

    private void applySecurity(final LibpqSetting setting) {
        switch (setting.keyword()) {
            case "channel_binding" -> require(setting, PGProperty.CHANNEL_BINDING, level(setting));
            case "gssencmode" -> require(setting, PGProperty.GSS_ENC_MODE, level(setting));
            case "sslnegotiation" -> require(setting, PGProperty.SSL_NEGOTIATION, setting.oneOf("postgres", "direct"));
            case "require_auth" -> require(setting, PGProperty.REQUIRE_AUTH, allowedMethods(setting));
            case "krbsrvname" -> require(setting, PGProperty.KERBEROS_SERVER_NAME, setting.value());
            case "sslpassword", "gsslib" -> driver.putIfAbsent(setting.keyword(), setting.value());
            case "oauth_issuer", "oauth_client_id", "oauth_client_secret", "oauth_scope" -> throw otherLogin(setting);
            case "scram_client_key", "scram_server_key" -> throw otherLogin(setting);
            default -> applyOther(setting);
        }
    }

    private void applyOther(final LibpqSetting setting) {
        switch (setting.keyword()) {
            case "target_session_attrs" -> chooseServer(setting);
            case "application_name" -> offer(setting, PGProperty.APPLICATION_NAME, setting.value());
            case "fallback_application_name" ->
                driver.putIfAbsent(PGProperty.APPLICATION_NAME.getName(), setting.value());
            case "connect_timeout" -> limitConnecting(setting);
            case "keepalives" -> offer(setting, PGProperty.TCP_KEEP_ALIVE, String.valueOf(!setting.is("0")));
            case "host", "port", "dbname", "user", "options" -> expectInUrl(setting);
            case "hostaddr" -> ignore(setting, "the CLI connects to the URL's host");
            case "passfile" -> ignore(setting, "name that file in PGPASSFILE");
            case "schema", "search_path" -> ignore(setting, "the outbox's schema is chosen with --schema");
            case "load_balance_hosts" -> ignoreUnless("disable", setting);
            case "sslcompression", "gssdelegation" -> ignoreUnless("0", setting);
            case "sslsni" -> ignoreUnless("1", setting);
            case "client_encoding" -> ignoreUnless("UTF8", setting);
            case "min_protocol_version", "max_protocol_version" -> ignoreUnless("3.0", setting);
            case "keepalives_idle", "keepalives_interval", "keepalives_count" -> ignore(setting, UNSUPPORTED);
            case "tcp_user_timeout", "sslkeylogfile" -> ignore(setting, UNSUPPORTED);
            case "requirepeer" -> ignore(setting, "it applies only to Unix sockets");
            case "connection_limit", "pool_timeout" -> ignore(setting, "the CLI has only one connection");
            case "pgbouncer" -> {
                // This asks Prisma to prepare no statements, which the outbox never does.
            }
            default -> noteUntranslated(setting);
        }
    }

    private static String level(final LibpqSetting setting) {
        return setting.oneOf("disable", "prefer", "require");
    }

    /** The driver does not know oauth, and allows every method if a list excludes them all. */
    private static String allowedMethods(final LibpqSetting setting) {
        final String prefix = setting.value().startsWith("!") ? "!" : "";
        final List<String> listed = new ArrayList<>(List.of(setting.value().split(",", -1)));
        listed.remove(prefix + "oauth");
        final List<String> allowed = new ArrayList<>();
        for (final String method : AUTHENTICATION_METHODS) {
            final boolean isListed = listed.remove(prefix + method);
            if (isListed == prefix.isEmpty()) {
                allowed.add(method);
            }
        }
        if (!listed.isEmpty() || allowed.isEmpty()) {
            throw setting.refusal("must allow some of " + String.join(", ", AUTHENTICATION_METHODS)
                    + "; list the allowed methods, or the others with a ! before each");
        }
        return String.join(",", allowed);
    }

    private static IllegalArgumentException otherLogin(final LibpqSetting setting) {
        return setting.refusal("is not supported; log in with a password or a client certificate");
    }

    private void chooseServer(final LibpqSetting setting) {
        if (setting.is("read-write")) {
            offer(setting, PGProperty.TARGET_SERVER_TYPE, "primary");
        } else if (setting.is("primary")) {
            // Unlike libpq, the driver takes a read-only user's session on the primary for a standby.
            offer(setting, PGProperty.TARGET_SERVER_TYPE, "preferPrimary");
        } else if (!setting.is("any")) {
            ignore(setting, "the outbox needs the primary");
        }
    }

    private void limitConnecting(final LibpqSetting setting) {
        if (setting.value().matches("\\d{1,6}")) {
            offer(setting, PGProperty.CONNECT_TIMEOUT, setting.value());
        } else {
            ignore(setting, "it must be a number of seconds");
        }
    }

    /** Following such a variable would move an existing relay to another server, user or schema. */
    private void expectInUrl(final LibpqSetting setting) {
        if (!setting.isInUrl()) {
            ignore(setting, "put its value in " + DatabaseUrl.VARIABLE);
        }
    }

    private void noteUntranslated(final LibpqSetting setting) {
        if (!setting.isInUrl()) {
            ignore(setting, "the outbox does not use it");
        } else if (PGProperty.forName(setting.keyword()) == null) {
            unknownParameters++;
        }
    }

    private void require(final LibpqSetting setting, final PGProperty property, final String value) {
        if (!setIfAbsent(property, value) && setting.isInUrl()) {
            throw setting.refusal("contradicts " + property.getName() + "; remove one of them");
        }
    }

    private void offer(final LibpqSetting setting, final PGProperty property, final String value) {
        if (!setIfAbsent(property, value) && setting.isInUrl()) {
            ignore(setting, "the URL also has " + property.getName());
        }
    }

    /** Returns whether the property now has this value. */
    private boolean setIfAbsent(final PGProperty property, final String value) {
        driver.putIfAbsent(property.getName(), value);
        return value.equals(driver.getProperty(property.getName()));
    }

    private void ignoreUnless(final String driversBehavior, final LibpqSetting setting) {
        if (!setting.value().equalsIgnoreCase(driversBehavior)) {
            ignore(setting, "the CLI always uses the value " + driversBehavior);
        }
    }

    private void ignore(final LibpqSetting setting, final String advice) {
        warnings.accept(setting.ignored(advice));
    }
}
