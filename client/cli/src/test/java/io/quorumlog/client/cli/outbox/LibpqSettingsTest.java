package io.quorumlog.client.cli.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Each connection setting is honored, refused or warned of. */
final class LibpqSettingsTest {
    private static final String URL = "postgresql://db/shop";

    private final List<String> warnings = new ArrayList<>();
    private final Path home;

    LibpqSettingsTest(@TempDir final Path home) {
        this.home = home;
    }

    /** Settings that start with PG are variables, and the others are the URL's parameters. */
    private PGSimpleDataSource parse(final String url, final String settings) {
        final Map<String, String> environment = new HashMap<>(Map.of("HOME", home.toString()));
        final List<String> parameters = new ArrayList<>(List.of("tcpNoDelay=true"));
        for (final String setting : settings.split(" ", -1)) {
            final String expanded = setting.replace("~", home.toString());
            final String[] pair = expanded.split("=", 2);
            if (setting.startsWith("PG")) {
                environment.put(pair[0], pair[1]);
            } else {
                parameters.add(expanded);
            }
        }
        environment.put("QUORUMLOG_OUTBOX_URL", url + "?" + String.join("&", parameters));
        return DatabaseUrl.dataSource(environment, warnings::add);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PGSSLMODE=require                               | sslmode          | require
            PGSSLMODE=                                      | sslmode          | prefer
            PGSSLMODE=disable sslmode=require               | sslmode          | require
            PGSSLMODE=disable ssl=true                      | sslmode          | verify-full
            PGREQUIRESSL=1                                  | sslmode          | require
            ssl=require                                     | sslmode          | require
            sslrootcert=system                              | sslmode          | verify-full
            sslrootcert=system sslmode=require              | sslmode          | verify-full
            PGSSLCRL=file sslmode=disable                   | sslmode          | disable
            PGSSLCERT=file sslcertmode=disable              | sslcert          | ''
            sslmode=require sslnegotiation=direct           | sslNegotiation   | direct
            sslmode=require channel_binding=require         | channelBinding   | require
            PGCHANNELBINDING=disable channelBinding=require | channelBinding   | require
            PGGSSENCMODE=require                            | gssEncMode       | require
            PGREQUIREAUTH=scram-sha-256,oauth               | requireAuth      | scram-sha-256
            require_auth=!none,!password,!md5               | requireAuth      | gss,sspi,scram-sha-256
            target_session_attrs=read-write                 | targetServerType | primary
            target_session_attrs=primary                    | targetServerType | preferPrimary
            pgbouncer=true                                  | targetServerType | any
            PGCONNECT_TIMEOUT=3                             | connectTimeout   | 3
            PGAPPNAME=relay fallback_application_name=other | ApplicationName  | relay
            """)
    void honors(final String settings, final String property, final String value) throws SQLException {
        assertEquals(value, parse(URL, settings).getProperty(property));
        assertEquals(value, parse("jdbc:" + URL, settings).getProperty(property));
        assertEquals(List.of(), warnings);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sslmode=secret
            ssl=secret
            PGCHANNELBINDING=secret
            channel_binding=require channelBinding=disable
            PGSSLCRL=secret
            sslcrldir=secret
            sslcertmode=require
            sslnegotiation=direct
            sslaccept=strict
            sslaccept=strict PGSSLMODE=disable
            sslrootcert=system PGSSLMODE=disable
            PGSSLMINPROTOCOLVERSION=TLSv1.3
            require_auth=oauth
            require_auth=md5,!none
            require_auth=!none,!password,!md5,!gss,!sspi,!scram-sha-256
            scram_client_key=secret
            sslrootcert=system sslkey=secret
            """)
    void refuses(final String settings) {
        final Exception error = assertThrows(IllegalArgumentException.class, () -> parse(URL, settings));
        assertTrue(error.toString().contains(settings.substring(0, settings.indexOf('='))), error::toString);
        assertFalse(error.toString().contains("secret"), error::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PGUSER=secret                | PGUSER is ignored
            PGPORT=6432                  | PGPORT is ignored
            PGHOSTADDR=secret            | PGHOSTADDR is ignored
            PGOPTIONS=secret             | PGOPTIONS is ignored
            PGSERVICE=secret             | PGSERVICEFILE
            PGSSLROOTCERT=secret         | verify-full
            schema=secret                | --schema
            passfile=secret              | PGPASSFILE
            target_session_attrs=standby | needs the primary
            password=a secret secret2=b  | are ignored: 2
            """)
    void warnsAndKeepsTheServerUserAndSchema(final String settings, final String warning) {
        final PGSimpleDataSource plain = parse(URL, "");
        final PGSimpleDataSource source = parse(URL, settings);
        assertEquals(plain.getUrl(), source.getUrl());
        assertEquals(plain.getUser(), source.getUser());
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).contains(warning), warnings::toString);
        assertFalse(warnings.get(0).contains("secret"), warnings::toString);
    }

    @Test
    void variablesThatTheUrlOverridesNeedNoWarning() {
        parse("postgres://ada:a@db:5433/shop", "PGHOST=b PGPORT=1 PGUSER=c PGDATABASE=d PGPASSWORD=e");
        assertEquals(List.of(), warnings);
    }

    @Test
    void serviceGivesItsSecuritySettingsButNotItsUser() throws IOException {
        Files.writeString(home.resolve(".pg_service.conf"), "[shop]\nsslmode=require\nuser=eve\n[b]\nsslmode=allow");
        assertEquals("require", parse(URL, "PGSERVICE=shop PGSSLMODE=disable").getSslMode());
        assertEquals(List.of("PGSERVICE's setting user is ignored; put its value in QUORUMLOG_OUTBOX_URL"), warnings);
    }

    @Test
    void rootCertificateMakesRequireVerifyTheServer() throws IOException {
        Files.createFile(Files.createDirectory(home.resolve(".postgresql")).resolve("root.crt"));
        assertEquals("verify-ca", parse(URL, "sslmode=require").getSslMode());
        assertEquals("require", parse("jdbc:" + URL, "sslmode=require").getSslMode());
        final String named = "sslmode=require PGSSLROOTCERT=~/.postgresql/root.crt";
        assertEquals("verify-ca", parse("jdbc:" + URL, named).getSslMode());
    }

    @Test
    void defaultRevocationListIsRefusedWhereLibpqWouldCheckIt() throws IOException {
        Files.createFile(Files.createDirectory(home.resolve(".postgresql")).resolve("root.crl"));
        assertEquals("require", parse(URL, "sslmode=require").getSslMode());
        final Exception error = assertThrows(IllegalArgumentException.class, () -> parse(URL, "sslmode=verify-full"));
        assertTrue(error.toString().contains("root.crl"), error::toString);
    }

    @Test
    void keyThatTheDriverCannotReadIsRefusedWithTheRemedy() throws IOException {
        Files.writeString(home.resolve("key"), "-----BEGIN ENCRYPTED");
        final Exception error = assertThrows(IllegalArgumentException.class, () -> parse(URL, "PGSSLKEY=~/key"));
        assertTrue(error.toString().contains("openssl pkcs8"), error::toString);
    }
}
