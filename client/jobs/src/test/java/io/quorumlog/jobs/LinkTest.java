package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.fake.FakeNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LinkTest {
    private final FakeNode node = new FakeNode().leads();
    private final Link link = new Link(QuorumLogClient.builder().servers(node.address()), Duration.ofSeconds(30));

    @AfterEach
    void closeAll() {
        link.close();
        node.close();
    }

    @Test
    void lostReplyIsNoAnswer() {
        node.script((words, session) -> {
            switch (words.get(0)) {
                case "DBSIZE" -> session.reply(":0\r\n");
                case "XACK", "MULTI" -> session.close();
                default -> {
                    return false;
                }
            }
            return true;
        });

        assertTrue(assertThrows(JobsException.class, () -> link.call("XACK", "q", "g", "1"))
                .isUncertain());
        assertTrue(assertThrows(JobsException.class, () -> link.transaction(List.of(List.of("XACK", "q", "g", "1"))))
                .isUncertain());
        assertEquals(0, link.answers());

        link.retry(() -> link.call("DBSIZE"));
        assertEquals(1, link.answers());
    }
}
