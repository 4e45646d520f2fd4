package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node without users on a machine of its own, which others reach. */
@Tag("slow")
final class AnonymousIT {
    private static final RespClient.Failure DENIED = new RespClient.Failure(
            "DENIED this node serves only local clients, because it has anonymous=local, and no client can log in;"
                    + " set users, or tls-ca with tls-clients");

    /** Sends lines to a port of its own machine, and fails if the answer is not the one that is expected. */
    private static final String ASK = """
            import socket, sys
            port, lines, expected = sys.argv[1:]
            with socket.create_connection(('127.0.0.1', int(port)), 10) as client:
                client.sendall(lines.encode())
                client.shutdown(socket.SHUT_WR)
                answer = client.makefile('r', newline='').read()
            sys.exit(None if answer == expected else repr(answer))
            """;

    @RegisterExtension
    final NetworkCluster cluster = new NetworkCluster(1);

    private void start() {
        cluster.setting("bind", "0.0.0.0");
        cluster.start(1);
        ProcessCluster.untilTrue(
                "the node to lead", () -> cluster.node(1).output().contains(" role=leader "));
    }

    private void askFromItsOwnMachine(final String lines, final String expected) {
        final List<String> command = new ArrayList<>(cluster.network().on(1));
        command.addAll(List.of("python3", "-c", ASK, Integer.toString(cluster.clientPort(1)), lines, expected));
        Commands.check(command.toArray(String[]::new));
    }

    @Test
    void strangerIsDeniedAndHisEntryIsNotThere() {
        cluster.setting("anonymous", "local");
        start();

        try (RespClient client = cluster.client(1)) {
            client.send("APPEND", "from elsewhere");

            assertEquals(DENIED, client.receive());
            assertTrue(client.isClosedByPeer());
        }

        askFromItsOwnMachine("READ 0\n", "*0\r\n");
        assertEquals(List.of(), warnings());
    }

    private List<String> warnings() {
        return cluster.node(1)
                .output()
                .lines()
                .filter(line -> line.contains(" WARN "))
                .map(line -> line.replaceFirst(".* WARN ", ""))
                .toList();
    }

    @Test
    void nodeOnATrustedNetworkServesEverybodyWithoutAWarning() {
        cluster.setting("anonymous", "any").setting("tls-peers", "off");
        start();

        try (RespClient client = cluster.client(1)) {
            assertEquals("PONG", client.call("PING"));
        }

        assertEquals(List.of(), warnings());
    }
}
