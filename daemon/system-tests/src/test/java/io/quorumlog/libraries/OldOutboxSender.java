package io.quorumlog.libraries;

import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Outbox;
import io.quorumlog.jobs.Submission;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Commits one round of rows for {@link OldJobsGenerator}. Its arguments are the database's URL and the round's name.
 * The senders in the resources' folder {@code old-outbox} make the same calls.
 */
@NullMarked
final class OldOutboxSender {
    static final String TEXT = "\"'\\\n ? größe";

    private static final Instant DISTANT = Instant.parse("2100-01-01T00:00:00Z");

    private OldOutboxSender() {}

    public static void main(final String[] arguments) throws SQLException {
        final String round = arguments[1];
        try (Jobs jobs = Jobs.connect();
                Connection connection = DriverManager.getConnection(arguments[0])) {
            connection.setAutoCommit(false);
            final Outbox outbox = jobs.queue("JAVA").outbox(connection);
            outbox.send(Map.of("n", round, "text", TEXT));
            outbox.sendAt(DISTANT, Map.of("n", round));
            outbox.schedule("replaced", DISTANT, Map.of("n", "keyed-" + round));
            outbox.schedule("canceled", DISTANT, Map.of("n", "canceled"));
            outbox.cancel("canceled");
            outbox.submit(
                    Submission.of(Map.of("n", "tracked-" + round, "text", TEXT)).key(round));
            connection.commit();
        }
    }
}
