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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
            () -> outbox.submit(Submission.of(Map.of()).key("k").delay(Duration.ZERO)),
            () -> outbox.submit(submission("k", "ada").until(Until.STARTED).delay(Duration.ofSeconds(90))),
            () -> outbox.submit(submission("k", "ada").replace().at(TIME)),
            () -> outbox.cancel("k"));

    private final TestJobs test = new TestJobs();
    private final JobQueue testQueue = test.jobs().queue("mail");
    private final Outbox testOutbox = testQueue.outbox(recording(Connection.class));
    private final List<Runnable> undoActions = new ArrayList<>();

    private final Map<Object, Object> parameters = new TreeMap<>();
    private final List<String> rows = new ArrayList<>();
    private boolean commitsAutomatically;
    private @Nullable SQLException failure;

    private static Submission submission(final String key, final String to) {
        return Submission.of(Map.of("to", to)).key(key);
    }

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
                mail | {"job-key": {"submit": "ended"}} | null | null | k | false
                mail | {"job-key": {"submit": "started"}, "to": "ada"} | null | 90000 | k | false
                mail | {"job-key": {"submit": "replace"}, "to": "ada"} | 2040-01-01T00:00:00Z | null | k | false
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

    private List<String> recorded() {
        return test.recorded("mail").stream().map(job -> job.job().text("to")).toList();
    }

    @Test
    void testClientRecordsTimesKeysAndCancellations() throws Exception {
        final Instant start = Instant.now();
        testOutbox.send(Map.of("to", "now"));
        testOutbox.sendIn(Duration.ofHours(1), Map.of("to", "later"));
        testQueue.schedule("k", TIME, Map.of("to", "replaced"));
        testOutbox.schedule("k", TIME, Map.of("to", "last"));
        testOutbox.schedule("c", TIME, Map.of("to", "canceled"));
        testOutbox.cancel("c");
        assertEquals(List.of("now", "later", "last"), recorded());
        assertEquals(Optional.of(TIME), test.recorded("mail").get(2).dueAt());
        assertEquals(1, test.drain("mail", start.plus(Duration.ofMinutes(59)), job -> {}));
        assertEquals(2, test.drain("mail", TIME, job -> {}));
        assertEquals(5, rows.size());
    }

    @Test
    void testClientRecordsTheFieldsOfMiddleware() throws SQLException {
        final TestJobs traced = new TestJobs(List.of(new Middleware() {
            @Override
            public void send(final OutgoingJob job, final Runnable next) {
                job.fields().put("trace", "7");
                next.run();
            }
        }));
        traced.jobs().queue("mail").outbox(recording(Connection.class)).send(FIELDS);
        assertEquals(
                Map.of("to", "ada", "trace", "7"),
                traced.recorded("mail").get(0).fields());
    }

    @Test
    void testClientIgnoresAFailedInsert() {
        testQueue.schedule("k", TIME, Map.of("to", "kept"));
        failure = new SQLException("permission denied");
        assertThrows(SQLException.class, () -> testOutbox.send(FIELDS));
        assertThrows(SQLException.class, () -> testOutbox.cancel("k"));
        assertEquals(List.of("kept"), recorded());
    }

    @Test
    void errorsOfTheClusterDoNotReachATestClientsOutbox() throws SQLException {
        testQueue.repeat("k", Rule.every(Duration.ofHours(1)), Map.of("to", "recurring"));
        test.failNextSend(JobsException.Kind.UNAVAILABLE);
        testOutbox.schedule("k", TIME, Map.of("to", "refused"));
        testOutbox.send(FIELDS);
        assertThrows(SendException.class, () -> testQueue.send(FIELDS));
        test.jobs().close();
        testOutbox.cancel("other");
        assertEquals(List.of("recurring", "ada"), recorded());
    }

    @Test
    void recordingsCanBeUndoneInAnyOrder() throws SQLException {
        testOutbox.onRecorded(undoActions::add);
        testQueue.schedule("k", TIME, Map.of("to", "original"));
        testOutbox.schedule("k", TIME, Map.of("to", "first"));
        testOutbox.schedule("k", TIME, Map.of("to", "second"));
        testOutbox.cancel("k");
        undoActions.get(0).run();
        assertEquals(List.of(), recorded());
        undoActions.get(2).run();
        assertEquals(List.of("second"), recorded());
        undoActions.forEach(Runnable::run);
        assertEquals(List.of("original"), recorded());
        assertEquals(JobQueue.Cancellation.CANCELED, testQueue.cancel("k"));
    }

    @Test
    void testClientRecordsNoSubmissionThatTheClusterWouldRefuse() throws SQLException {
        testOutbox.submit(submission("a", "untracked"));
        test.jobs().declare("mail", QueueOptions.defaults().tracked());
        testQueue.schedule("b", TIME, Map.of("to", "plain"));
        testOutbox.submit(submission("b", "refused"));
        assertEquals(List.of("plain"), recorded());
    }

    @Test
    void undoneReplacementSupersedesNoJob() {
        test.jobs().declare("mail", QueueOptions.defaults().tracked());
        final JobHandle running = testQueue.submit(submission("k", "old"));
        testOutbox.onRecorded(undoActions::add);
        assertThrows(
                JobFailure.class,
                () -> test.drain("mail", job -> {
                    testOutbox.submit(submission("k", "new").replace());
                    undoActions.forEach(Runnable::run);
                    throw JobFailure.reject("rolled back");
                }));
        assertEquals(JobState.DEAD, running.status().state());
    }

    @Test
    void testClientSubmitsCancelsAndUndoesTrackedJobs() throws Exception {
        test.jobs().declare("mail", QueueOptions.defaults().tracked());
        testQueue.submit(submission("a", "done"));
        test.drain("mail", job -> {});
        final JobHandle original = testQueue.submit(submission("b", "original"));
        testOutbox.onRecorded(undoActions::add);
        testOutbox.submit(submission("a", "new"));
        testOutbox.submit(submission("b", "duplicate"));
        assertEquals(List.of("original", "new"), recorded());
        testOutbox.submit(submission("b", "replacement").replace().at(TIME));
        assertEquals(List.of("new", "replacement"), recorded());
        testOutbox.cancel("a");
        testOutbox.cancel(original.id());
        assertEquals(List.of(), recorded());
        assertEquals(JobState.CANCELED, original.status().state());

        Collections.reverse(undoActions);
        undoActions.forEach(Runnable::run);
        assertEquals(List.of("original"), recorded());
        assertEquals(JobState.READY, testQueue.job("b").status().state());
        assertEquals(JobState.DONE, testQueue.job("a").status().state());
    }

    @Test
    void undoingRestoresNothingThatWasCanceledOrClearedSince() throws SQLException {
        testOutbox.onRecorded(undoActions::add);
        for (final Runnable removal : List.<Runnable>of(() -> testQueue.cancel("k"), test::clear)) {
            testQueue.schedule("k", TIME, FIELDS);
            testOutbox.cancel("k");
            removal.run();
            undoActions.remove(0).run();
            assertEquals(List.of(), recorded());
        }
    }

    @Test
    void invalidJobDoesNotReachTheDatabase() {
        assertThrows(IllegalArgumentException.class, () -> outbox.send(Map.of("to", "\0")));
        assertThrows(IllegalArgumentException.class, () -> outbox.send(Map.of("to", "x".repeat(1_000_000))));
        assertThrows(IllegalArgumentException.class, () -> outbox.cancel("k".repeat(1025)));
        assertThrows(IllegalArgumentException.class, () -> outbox.cancel("1798931365842-7"));
        final String cut = "post-" + Character.highSurrogate(0x1F600);
        assertThrows(IllegalArgumentException.class, () -> outbox.schedule(cut, Duration.ofHours(1), FIELDS));
        assertThrows(IllegalArgumentException.class, () -> outbox.submit(Submission.of(FIELDS)));
        assertEquals(List.of(), rows);
    }
}
