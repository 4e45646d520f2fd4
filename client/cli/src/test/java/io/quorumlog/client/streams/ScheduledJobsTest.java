package io.quorumlog.client.streams;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.fake.FakeNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The listing of scheduled jobs on an older cluster. */
@Timeout(90)
class ScheduledJobsTest {
    private static final String ENTRY = "*1\r\n*2\r\n" + FakeNode.bulk("1-0");

    private static String replyOfVersion07(final List<String> words) {
        if (words.contains("FULL")) {
            return "-ERR unknown subcommand or wrong number of arguments for 'SCHEDULED'. Try XINFO HELP.\r\n";
        }
        if (words.contains("XRANGE")) {
            return ENTRY + "*2\r\n" + FakeNode.bulk("at") + FakeNode.bulk("7");
        }
        return words.contains("SCHEDULED") ? ENTRY + ":7\r\n" : "*0\r\n";
    }

    @Test
    void nodeThatRefusesFullIsAskedWithoutIt() {
        final FakeNode node = new FakeNode().script((words, session) -> {
            final boolean isScripted = words.get(0).startsWith("X");
            if (isScripted) {
                session.reply(replyOfVersion07(words));
            }
            return isScripted;
        });
        try (node;
                QuorumLogClient client =
                        QuorumLogClient.builder().servers(node.address()).build()) {
            final ScheduledJobs schedule = new ScheduledJobs(client, "later".getBytes(UTF_8));
            final ScheduledJobs.Job job = schedule.next(1).get(0);
            assertEquals(7, job.dueMs());
            assertEquals(0, job.skipped());
        }
    }
}
