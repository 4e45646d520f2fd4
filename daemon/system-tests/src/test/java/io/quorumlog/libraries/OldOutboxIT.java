package io.quorumlog.libraries;

import static io.quorumlog.libraries.OldOutboxSender.TEXT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.postgres.PostgresServer;
import io.quorumlog.process.StoredData;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Today's relay finishes the outbox that each release has left. {@link OldJobsGenerator} says what its rows are. */
@NullMarked
@Tag("slow")
final class OldOutboxIT extends VersionScenarios {
    /** Each sender has committed these rounds. A round's name is the stored state of its rows. */
    private static final List<String> ROUNDS = List.of("deleted", "sent", "waiting");

    @AutoClose
    private final PostgresServer postgres;

    OldOutboxIT() throws IOException {
        super(1);
        postgres = new PostgresServer();
    }

    @ParameterizedTest(name = "format {2} of {0}")
    @CsvSource({"0.8, 63dd37b, 1", "0.9, 8ac66fa, 1", "0.10, 04cd5e0, 1", "0.10, 04cd5e0, 2", "0.11, eccebfe, 2"})
    void noRowIsLostOrSentTwice(final String release, final String commit, final int format) throws IOException {
        final Path dump = StoredData.file(commit, "outbox-" + format + ".sql");
        postgres.run("psql", "--no-psqlrc", "--set=ON_ERROR_STOP=1", "--file=" + dump);
        StoredData.unpack(StoredData.file(commit, "outbox-" + format + ".zip"), cluster.directory());
        cluster.startAll();

        final Map<String, String> environment = Map.of("QUORUMLOG_OUTBOX_URL", postgres.url());
        startCli(Version.TODAY, environment, "outbox run");
        awaitRows("held", "failed");
        // The release's tables must also accept today's upgrade, which changes nothing in format 2.
        postgres.sql(OutboxAdmin.submitUpgrade());

        try (Jobs jobs = Jobs.connect(cluster.servers())) {
            jobs.declare("missing");
        }
        awaitRows("failed");
        assertFinds("is not a queue", postgres.sql("SELECT error FROM quorumlog_outbox"));
        postgres.sql("UPDATE quorumlog_outbox SET queue = 'missing'");
        assertEquals(0, startCli(Version.TODAY, environment, "outbox retry").exit());
        awaitRows();

        assertEquals(List.of("held", "failed"), values("missing", "n"));
        for (final Language language : Language.values()) {
            assertEachJobCameOnce(language.name(), format);
        }
    }

    private void awaitRows(final String... names) {
        final String query = "SELECT coalesce(fields ->> 'n', 'cancellation') FROM quorumlog_outbox ORDER BY id";
        awaitEquals(List.of(names), () -> postgres.sql(query).lines().toList());
    }

    private void assertEachJobCameOnce(final String name, final int format) {
        final List<String> jobs = new ArrayList<>();
        for (final String round : ROUNDS) {
            jobs.add(round);
            if (format == 2) {
                jobs.add("tracked-" + round);
                assertFinds("state, ready", redis("XJOBGET", name, "key:" + round));
            }
        }
        assertEquals(jobs, values(name, "n"), name);
        assertEquals(Collections.nCopies(jobs.size(), TEXT), values(name, "text"), name);
        assertEquals(List.of("deleted", "sent", "waiting", "keyed-waiting"), values(name + ":scheduled", "n"), name);
    }
}
