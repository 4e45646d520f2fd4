package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The CLI's connection settings take effect on a real database. */
@NullMarked
@Tag("slow")
final class OutboxConnectionIT {
    /** No node runs; it only provides a directory. */
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    private final Map<String, String> variables = new HashMap<>();
    private final PostgresServer postgres;

    OutboxConnectionIT() throws IOException {
        postgres = new PostgresServer();
    }

    @AfterEach
    void stop() {
        postgres.close();
    }

    private ToolRun outbox(final String url, final String words) throws IOException {
        final ProcessBuilder builder = Version.TODAY.script("client", List.of(("outbox " + words).split(" ", -1)));
        builder.environment().keySet().removeIf(name -> name.startsWith("PG") || name.startsWith("SSL_"));
        builder.environment().put("HOME", cluster.directory().toString());
        builder.environment().put("QUORUMLOG_OUTBOX_URL", url);
        builder.environment().putAll(variables);
        return ToolRun.run(cluster, builder, "");
    }

    @Test
    void securitySettingsAreEnforced() throws IOException {
        postgres.sql(OutboxAdmin.schema() + "CREATE USER ada SUPERUSER PASSWORD 'secret'");
        variables.put("PGSSLMODE", "require");
        outbox(postgres.url(), "status").expect(1, "does not support SSL");

        final TestCertificates ca = TestCertificates.in(cluster.directory().resolve("ca"));
        enableTls(ca);
        outbox(postgres.url() + "?channel_binding=require", "status").expect(1, "Channel binding is required");
        outbox(postgres.url() + "?sslrootcert=system", "status").expect(1, "SSL error");

        final TestCertificates.Pair ada = ca.user("ada");
        variables.put("PGSSLROOTCERT", ca.ca().toString());
        variables.put("PGSSLCERT", ada.cert().toString());
        variables.put("PGSSLKEY", makePrivate(ada.key()).toString());
        final String url = postgres.url().replace("postgres@", "ada:secret@");
        outbox(url + "?channel_binding=require&require_auth=scram-sha-256", "status")
                .expect(0, "waiting:0");

        // Each of several hosts gets the same settings.
        final String twice = url.replace("@", "@127.0.0.1:" + postgres.port() + ",");
        final Path root = Files.copy(ca.ca(), cluster.directory().resolve("root+ca.crt"));
        outbox(twice + "?sslmode=verify-full&sslrootcert=" + root, "status").expect(0, "waiting:0");
        variables.remove("PGSSLCERT");
        variables.remove("PGSSLKEY");
        outbox(twice + "?sslrootcert=system", "status").expect(1, "SSL error");
    }

    private void enableTls(final TestCertificates ca) throws IOException {
        final Path data = Path.of(postgres.sql("SHOW data_directory"));
        final TestCertificates.Pair server = ca.local("server");
        final Map<String, Path> files = Map.of("server.crt", server.cert(), "server.key", server.key(), "ca", ca.ca());
        for (final Map.Entry<String, Path> file : files.entrySet()) {
            final Path copy = Files.copy(file.getValue(), data.resolve(file.getKey()));
            Files.setOwner(makePrivate(copy), Files.getOwner(data));
        }
        Files.writeString(data.resolve("postgresql.auto.conf"), "ssl = on\nssl_ca_file = 'ca'\n");
        Files.writeString(data.resolve("pg_hba.conf"), """
                host all postgres all trust
                hostssl all ada all scram-sha-256 clientcert=verify-full
                """);
        postgres.restart();
    }

    private static Path makePrivate(final Path file) throws IOException {
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void choosesThePrimaryAndTheSchema() throws IOException {
        postgres.sql("CREATE SCHEMA a; CREATE SCHEMA b;" + OutboxAdmin.schemaIn("b"));
        variables.put("QUORUMLOG_OUTBOX_SCHEMA", "a");
        postgres.sql(outbox("", "schema").output());
        assertEquals(
                OutboxAdmin.functionIn("b"),
                outbox("", "schema --function --schema b").output());
        outbox(postgres.url(), "status --json --schema b").expect(0, "own relay: 'a'\"]}");

        try (PostgresServer readOnly = new PostgresServer()) {
            readOnly.sql("ALTER DATABASE postgres SET default_transaction_read_only = on");
            final String both = postgres.url().replace("@", "@127.0.0.1:" + readOnly.port() + ",");
            outbox(both, "status").expect(0, "own relay: 'b'");

            // Without a primary, a standby tells the status.
            readOnly.sql("BEGIN READ WRITE; CREATE SCHEMA a;" + OutboxAdmin.schemaIn("a") + "; COMMIT");
            postgres.stop();
            outbox(both, "status").expect(0, "waiting:0");
            outbox(both + "?target_session_attrs=read-write", "status").expect(1, "the session is read-only");
        }
    }
}
