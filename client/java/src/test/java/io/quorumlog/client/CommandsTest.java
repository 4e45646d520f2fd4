package io.quorumlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.fake.FakeNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Pipelines of commands that are safe to repeat. */
final class CommandsTest {
    private final FakeNode leader = new FakeNode();
    private final FakeNode follower = leader.peer().follows(leader);
    private final QuorumLogClient client = QuorumLogClient.builder()
            .servers(follower.address())
            .timeout(Duration.ofSeconds(30))
            .build();

    @AfterEach
    void closeAll() {
        client.close();
        leader.close();
        follower.close();
    }

    private List<Reply> send(final String... lines) {
        return client.commands(Stream.of(lines)
                .map(line -> Stream.of(line.split(" ", -1))
                        .map(word -> word.getBytes(UTF_8))
                        .toArray(byte[][]::new))
                .toList());
    }

    @Test
    void allCommandsGoOutBeforeTheFirstReplyAndFollowARedirect() {
        final FakeNode.Script awaitsPipeline = (words, session) -> {
            if (words.get(0).equals("WRONG")) {
                session.awaitMore();
            }
            return false;
        };
        leader.script(awaitsPipeline);
        follower.script(awaitsPipeline);

        assertEquals(
                List.of(new Reply.Failure("ERR unknown command 'WRONG'"), new Reply.Number(0)), send("WRONG", "LAST"));
        assertEquals(List.of(new Reply.Array(List.of(new Reply.Number(12), new Reply.Number(13)))), send("LEVEL"));
    }

    @Test
    void xaddIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> send("PING", "xadd s * f v"));
        assertEquals(List.of(), follower.received());
    }
}
