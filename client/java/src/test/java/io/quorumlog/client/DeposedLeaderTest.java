package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The old leader's reply is overdue again and again, but that leader is never silent for long enough to be left for that. */
final class DeposedLeaderTest extends WriterFixture {
    private static final long GAP_MS = 2 * LeaderWatch.OVERDUE_NS / 1_000_000;

    @BeforeEach
    void nameTheTerm() {
        a.ofCluster("c").withStatus("term:1", "leader_id:1");
        b.ofCluster("c").withId(2).withStatus("term:1", "leader_id:1");
    }

    private void electB() {
        b.leads().withStatus("term:2", "leader_id:2");
    }

    private static void replyWithGaps(final FakeNode.Session session, final String reply)
            throws IOException, InterruptedException {
        for (final char next : reply.toCharArray()) {
            session.reply(String.valueOf(next));
            Thread.sleep(GAP_MS);
        }
    }

    @Test
    void anAppendWithAWriterIsRepeatedOnceAnotherNodeLeads() {
        once("x", (words, session) -> {
            session.defaultReply(words);
            electB();
            replyWithGaps(session, "-" + "E".repeat(1000));
        });

        assertEquals(1, client().append(bytes("x")));
        assertEquals(List.of("x"), b.log());
    }

    @Test
    void aPlainAppendStillWaitsForItsReply() {
        once("x", (words, session) -> {
            final String index = session.defaultReply(words);
            electB();
            replyWithGaps(session, index.strip());
            session.reply("\r\n");
        });

        assertEquals(1, build(builder().plain()).append(bytes("x")));
        assertFalse(b.received().contains("APPEND x"));
    }
}
