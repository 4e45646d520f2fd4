package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.postgres.PostgresServer;
import io.quorumlog.process.Version;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Each data layer commits, rolls back and tries its pool, with the manual's line and rights. Only the commit may leave a row. */
@NullMarked
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OutboxDataLayersIT {
    private static final Path ROOT = Version.ROOT.toAbsolutePath().normalize();
    private static final Path PROGRAMS = ROOT.resolve("daemon/system-tests/src/test/resources/libraries/data-layers");
    private static final String TENANT = "\"Tenant \"\"%s\"\"\"";
    private static final String TEXT = "\"'\\ ? $1 :job %s 😀 {\"id\": 9007199254740993}";

    @AutoClose
    private final PostgresServer postgres;

    OutboxDataLayersIT() throws IOException {
        postgres = new PostgresServer();
    }

    @BeforeAll
    void createOutboxes() {
        postgres.sql("CREATE USER app; CREATE SCHEMA " + TENANT + "; GRANT USAGE ON SCHEMA " + TENANT + " TO app");
        final String grant = "GRANT INSERT (queue, fields, run_at, job_key, cancel) ON quorumlog_outbox TO app";
        final String format1 = OutboxAdmin.schema().replace(OutboxAdmin.submitUpgrade(), "");
        for (final String schema : List.of("public", TENANT)) {
            postgres.sql("SET search_path = " + schema + ";\n" + format1 + grant);
        }
        // The tenant keeps format 1. Creating the function again must not undo the upgrade.
        postgres.sql(OutboxAdmin.submitUpgrade() + OutboxAdmin.function());
    }

    @BeforeEach
    void deleteRows() {
        postgres.sql("TRUNCATE quorumlog_outbox, " + TENANT + ".quorumlog_outbox");
    }

    @Test
    void javaScript() throws IOException {
        final Path directory =
                Installation.CURRENT.directory(Language.JAVASCRIPT).resolve("layers");
        Files.createDirectory(directory);
        Files.createSymbolicLink(
                directory.resolve("node_modules"), ROOT.resolve("target/libraries/node-layers/node_modules"));
        for (final String file : List.of("checks.mts", "layers.mts", "tsconfig.json")) {
            Files.copy(PROGRAMS.resolve(file), directory.resolve(file));
        }
        final String compiler = ROOT + "/client/javascript/node_modules/.bin/tsc";
        run(directory, Language.node(compiler));
        send(directory, Language.node("layers/layers.mts"));

        assertLayers("Prisma 7", "Prisma 8", "Drizzle", "Kysely", "Knex", "TypeORM", "postgres.js");
        assertRows(TENANT, "the option");
    }

    @Test
    void python() throws IOException {
        final Path directory = Installation.CURRENT.directory(Language.PYTHON);
        Files.copy(PROGRAMS.resolve("layers.py"), directory.resolve("layers.py"));
        send(directory, Language.PYTHON.installed("python-layers/bin/python", "layers.py"));

        assertLayers("SQLAlchemy", "async SQLAlchemy", "asyncpg", "psycopg2");
        assertRows(TENANT, "the function", "the option");
    }

    @Test
    void theFunctionGrantsNoRight() {
        final String call = "CREATE USER guest; SET ROLE guest; SELECT quorumlog_send('{\"version\": 1}')";
        final String error = assertThrows(IllegalStateException.class, () -> postgres.sql(call))
                .toString();
        assertTrue(error.contains("permission denied for table quorumlog_outbox"), error);
    }

    @Test
    void theProgramsHaveTheLinesOfTheManual() throws IOException {
        final String programs = withoutStyle(
                Files.readString(PROGRAMS.resolve("layers.mts")) + Files.readString(PROGRAMS.resolve("layers.py")));
        final List<String> lines = Files.readAllLines(ROOT.resolve("docs/develop/outbox.md")).stream()
                .filter(line -> line.matches("(await )?mail[.]outbox.*quorumlog_send.*"))
                .toList();
        assertEquals(10, lines.size(), "the number of data layers in the manual");
        for (final String line : lines) {
            final String outbox = line.substring(line.indexOf("mail."), line.lastIndexOf(")."));
            assertTrue(programs.contains(withoutStyle(outbox)), line);
        }
    }

    private static String withoutStyle(final String code) {
        return code.replaceAll("\\s", "").replace('\'', '"');
    }

    private void send(final Path directory, final ProcessBuilder program) {
        program.command().addAll(List.of(postgres.url().replace("postgres@", "app@"), postgres.url()));
        run(directory, program);
        assertEquals(TEXT, postgres.sql("SELECT DISTINCT fields ->> 'text' FROM quorumlog_outbox"));
    }

    /** The programs also submit, with the layer's name as the key. */
    private void assertLayers(final String... layers) {
        final String keys = postgres.sql("DELETE FROM quorumlog_outbox WHERE submit = 'ended' RETURNING job_key");
        assertEquals(Set.of(layers), Set.copyOf(keys.lines().toList()));
        assertRows("public", layers);
    }

    private static void run(final Path directory, final ProcessBuilder program) {
        final Path log = directory.resolve("layers.log");
        program.directory(directory.toFile()).redirectErrorStream(true).redirectOutput(log.toFile());
        try (NodeProcess process = NodeProcess.start(log, program)) {
            assertEquals(0, process.awaitExit(), process::output);
        }
    }

    private void assertRows(final String schema, final String... recipients) {
        final String rows = postgres.sql("SELECT fields ->> 'to' FROM " + schema + ".quorumlog_outbox ORDER BY id");
        assertEquals(List.of(recipients), rows.lines().toList());
    }
}
