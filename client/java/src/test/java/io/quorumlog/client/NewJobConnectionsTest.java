package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class NewJobConnectionsTest extends WriterFixture {
    @Test
    void connectionsHaveTheClientsUserAndOutliveItAndItsGivenNode() {
        a.serveOnly("app", "secret").withMembers(a.address(), b.address());
        b.serveOnly("app", "secret").withId(2).withMembers(a.address(), b.address());
        final QuorumLogClient client = build(builder().servers(b.address()).user("app", "secret"));
        client.append(bytes("x"));
        b.close();

        try (JobConnections connections = client.newJobConnections()) {
            client.close();
            final byte[][] last = {bytes("LAST")};

            assertEquals(List.of(new Reply.Number(1)), connections.send(List.<byte[][]>of(last), Duration.ZERO));
        }
        assertEquals(PATIENCE, client.timeout());
    }
}
