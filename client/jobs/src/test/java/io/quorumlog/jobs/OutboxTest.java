package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The outbox's rules that need no database. */
final class OutboxTest {
    private static <T> T answering(final Class<T> type, final Callable<?> answer) {
        final InvocationHandler handler = (proxy, method, arguments) -> answer.call();
        return type.cast(Proxy.newProxyInstance(OutboxTest.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void anotherDatabaseIsRefused() {
        final Connection connection =
                answering(Connection.class, () -> answering(DatabaseMetaData.class, () -> "MySQL"));
        final DataSource source = answering(DataSource.class, () -> connection);
        try (Jobs jobs = new Jobs(new ScriptedLink())) {
            final List<Executable> calls = List.of(
                    () -> OutboxRelay.builder(jobs, source).start().close(),
                    () -> new OutboxAdmin(source).status(),
                    () -> jobs.queue("mail").outbox(connection).send(Map.of()));
            for (final Executable call : calls) {
                final String message =
                        assertThrows(IllegalArgumentException.class, call).toString();
                assertTrue(message.contains("needs PostgreSQL, but the database is MySQL"), message);
            }
        }
    }

    @Test
    void schemaNameThatPostgresWouldNotKeepIsRefused() {
        for (final String name : List.of("", "ü".repeat(32), "a\0b")) {
            assertThrows(IllegalArgumentException.class, () -> OutboxAdmin.schemaIn(name));
        }
        final String longest = "a".repeat(63);
        assertTrue(OutboxAdmin.functionIn(longest).contains(longest + "\".quorumlog_send("));
    }

    @Test
    void schemaHasNothingThatADriverTakesForAPlaceholder() {
        for (final String placeholder : List.of("%", "?")) {
            assertEquals(-1, (OutboxAdmin.schema() + OutboxAdmin.submitUpgrade()).indexOf(placeholder), placeholder);
        }
    }

    @Test
    void errorsHaveNoPassword() {
        final List<Exception> errors = List.of(
                new SQLException("No suitable driver for jdbc:postgresql://ada:a secret@db/shop"),
                new SQLException("FATAL: role \"ada;Password=secret\" does not exist"),
                new IllegalStateException("the driver does not accept postgres://ada:secret@db"));
        for (final Exception error : errors) {
            final DataSource source = answering(DataSource.class, () -> {
                throw error;
            });
            final JobsException thrown = assertThrows(JobsException.class, new OutboxAdmin(source)::status);
            assertFalse(thrown.toString().contains("secret"), thrown::toString);
            assertNull(thrown.getCause());
        }
    }

    @Test
    void relayStartsWithoutItsDatabaseAndEndsWithItsClient() {
        final DataSource source = answering(DataSource.class, () -> {
            throw new SQLException("Connection refused");
        });
        final Jobs jobs = new Jobs(new ScriptedLink());
        try (OutboxRelay relay = OutboxRelay.builder(jobs, source).start()) {
            assertEquals(Optional.of("the database reports: Connection refused"), relay.problem());
            jobs.close();
            ScriptedLink.until(() -> relay.problem().equals(Optional.of("the relay has ended")));
        }
    }
}
