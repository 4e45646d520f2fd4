package io.quorumlog.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class FailoverProbeTest {
    @Test
    void lastReplyOfEachMemberIsKeptAfterAFailure() throws IOException {
        try (ServerSocket silent = listen();
                ServerSocket refusing = listen();
                FailoverProbe probe = new FailoverProbe(List.of(address(silent), address(refusing)));
                Socket connection = refusing.accept()) {
            connection.getOutputStream().write("-NOLEADER no majority\r\n".getBytes(US_ASCII));
            connection.shutdownOutput();

            assertThrows(IOException.class, probe::awaitAppend);

            final List<String> lines = probe.lastReplies().lines().toList();
            assertTrue(
                    lines.get(0).endsWith(silent.getLocalPort() + " has not replied; an append is in flight"),
                    lines::toString);
            assertTrue(
                    lines.get(1).matches(".*:" + refusing.getLocalPort() + " last replied .*NOLEADER no majority.*"),
                    lines::toString);
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(FreePorts.next(), 1, InetAddress.getLoopbackAddress());
    }

    private static InetSocketAddress address(final ServerSocket server) {
        return new InetSocketAddress(server.getInetAddress(), server.getLocalPort());
    }
}
