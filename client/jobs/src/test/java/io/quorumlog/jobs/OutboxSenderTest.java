package io.quorumlog.jobs;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** What the outbox asks of its connection. Any other call, such as a commit, fails the test. */
final class OutboxSenderTest {
    private static final Map<String, String> FIELDS = Map.of("to", "ada");
    private static final Instant TIME = Instant.parse("2040-01-01T00:00:00Z");

    private final Jobs jobs = new Jobs(new ScriptedLink());
    private final Outbox outbox = jobs.queue("mail").outbox(recording(Connection.class));
    private final List<Executable> calls = List.of(
            () -> outbox.send(FIELDS),
            () -> outbox.sendIn(Duration.ofSeconds(90), FIELDS),
            () -> outbox.sendAt(TIME, FIELDS),
            () -> outbox.schedule("k", Duration.ofSeconds(90), FIELDS),
            () -> outbox.schedule("k", TIME, FIELDS),
            () -> outbox.cancel("k"));

    private final Map<Object, Object> parameters = new TreeMap<>();
    private final List<String> rows = new ArrayList<>();
    private boolean commitsAutomatically;
    private @Nullable SQLException failure;

    private <T> T recording(final Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> answer(method, arguments)));
    }

    private @Nullable Object answer(final Method method, final Object[] arguments) throws SQLException {
        return switch (method.getName()) {
            case "getMetaData" -> recording(DatabaseMetaData.class);
            case "getDatabaseProductName" -> "PostgreSQL";
            case "getAutoCommit" -> commitsAutomatically;
            case "prepareStatement" -> recording(PreparedStatement.class);
            case "setString", "setObject", "setBoolean" -> parameters.put(arguments[0], arguments[1]);
            case "executeUpdate" -> insert();
            default -> {
                assertEquals("Statement.close", method.getDeclaringClass().getSimpleName() + "." + method.getName());
                parameters.clear();
                yield null;
            }
        };
    }

    private int insert() throws SQLException {
        if (failure != null) {
            throw failure;
        }
        rows.add(parameters.values().stream().map(String::valueOf).collect(joining(" | ")));
        return 1;
    }

    @AfterEach
    void closeClient() {
        jobs.close();
    }

    @Test
    void eachCallInsertsOneRowWithItsTimeAndKey() throws Throwable {
        for (final Executable call : calls) {
            call.execute();
        }
        final String expected = """
                mail | {"to": "ada"} | null | null | null | false
                mail | {"to": "ada"} | null | 90000 | null | false
                mail | {"to": "ada"} | 2040-01-01T00:00:00Z | null | null | false
                mail | {"to": "ada"} | null | 90000 | k | false
                mail | {"to": "ada"} | 2040-01-01T00:00:00Z | null | k | false
                mail | null | null | null | k | true
                """;
        assertEquals(expected.lines().toList(), rows);
    }

    @Test
    void eachCallRefusesAutomaticCommits() {
        commitsAutomatically = true;
        calls.forEach(call -> assertThrows(IllegalStateException.class, call));
        assertEquals(List.of(), rows);
    }

    @Test
    void eachCallThrowsTheDatabasesError() {
        failure = new SQLException("permission denied");
        calls.forEach(call -> assertSame(failure, assertThrows(SQLException.class, call)));
    }

    @Test
    void invalidJobDoesNotReachTheDatabase() {
        assertThrows(IllegalArgumentException.class, () -> outbox.send(Map.of("to", "\0")));
        assertThrows(IllegalArgumentException.class, () -> outbox.send(Map.of("to", "x".repeat(1_000_000))));
        assertThrows(IllegalArgumentException.class, () -> outbox.cancel("k".repeat(1025)));
        assertEquals(List.of(), rows);
    }
}
