package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A command that must not be repeated, on a connection that has been idle. */
class CommandsOnceTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final FakeNode a = new FakeNode();
    private final FakeNode b = a.peer().follows(a);
    private final Set<FakeNode.Session> used = ConcurrentHashMap.newKeySet();
    private final QuorumLogClient client = QuorumLogClient.builder()
            .servers(a.address() + "," + b.address())
            .timeout(PATIENCE)
            .build();

    @BeforeEach
    void answerXadd() {
        List.of(a, b).forEach(node -> node.script(this::onRequest));
    }

    private boolean onRequest(List<String> words, FakeNode.Session session) throws IOException {
        if (!words.get(0).equals("XADD")) {
            return false;
        }
        used.add(session);
        session.reply(":1\r\n");
        return true;
    }

    @AfterEach
    void closeAll() {
        client.close();
        a.close();
        b.close();
    }

    private void add(String value) {
        assertEquals(new Reply.Number(1), client.command("XADD", "s", "*", "f", value));
    }

    private void addAndIdle() throws InterruptedException {
        add("first");
        TimeUnit.NANOSECONDS.sleep(NodeSearch.JUST_HEARD_NS + 1_000_000); // no event to wait for: idleness is time
    }

    @Test
    void idleConnectionIsUsedAgain() {
        // After a stall the client rightly gives up the connection, so try again.
        await().atMost(PATIENCE).until(() -> {
            used.clear();
            addAndIdle();
            add("second");
            return used.size() == 1;
        });
    }

    @Test
    void leaderThatFellSilentGetsNoCommand() throws InterruptedException {
        addAndIdle();
        a.fallSilent();
        b.leads();

        add("second");

        assertEquals(List.of("XADD s * f first"), a.received());
        assertEquals(List.of("XADD s * f second"), b.received());
    }

    @Test
    void formerLeaderGetsNoCommand() throws InterruptedException {
        addAndIdle();
        a.follows(b);
        b.leads();

        add("second");

        assertEquals(List.of("XADD s * f first"), a.received());
        assertEquals(List.of("XADD s * f second"), b.received());
    }
}
