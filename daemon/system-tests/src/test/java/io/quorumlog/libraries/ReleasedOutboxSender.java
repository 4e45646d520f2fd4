package io.quorumlog.libraries;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Outbox;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** Makes the calls of the Python and JavaScript senders, and is compiled against a release. Its argument is a JDBC URL. */
final class ReleasedOutboxSender {
    private static final Instant TIME = Instant.parse("2040-01-01T00:00:00Z");
    private static final Map<String, Object> FIELDS = Map.of("text", "\"'\\\n ?", "number", 1e21, "flag", true);

    private ReleasedOutboxSender() {}

    public static void main(final String[] arguments) throws SQLException {
        try (Jobs jobs = Jobs.connect();
                Connection connection = DriverManager.getConnection(arguments[0])) {
            final JobQueue queue = jobs.queue("java");
            queue.send(FIELDS);

            connection.setAutoCommit(false);
            final Outbox outbox = queue.outbox(connection);
            outbox.send(FIELDS);
            outbox.sendIn(Duration.ofHours(1), Map.of("to", "in"));
            outbox.sendAt(TIME, Map.of("to", "at"));
            outbox.schedule("kept", TIME, Map.of("to", "keyed"));
            outbox.schedule("canceled", Duration.ofHours(1), Map.of());
            outbox.cancel("canceled");
            connection.commit();
        }
    }
}
