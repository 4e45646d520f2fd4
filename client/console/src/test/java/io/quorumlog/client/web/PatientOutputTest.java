package io.quorumlog.client.web;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Readers who neither read nor hang up. */
@Timeout(20)
class PatientOutputTest {
    private final PatientOutput.Guard guard = new PatientOutput.Guard(50);

    @Test
    void readerWhoDoesNotReadIsGivenUp() throws IOException {
        try (ServerSocketChannel server =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel reader = SocketChannel.open(server.getLocalAddress());
                SocketChannel writer = server.accept()) {
            CompletableFuture<IOException> end = new CompletableFuture<>();
            Thread thread = new Thread(() -> {
                try (OutputStream out = new PatientOutput(Channels.newOutputStream(writer), guard)) {
                    while (true) {
                        out.write(new byte[1 << 20]);
                    }
                } catch (IOException e) {
                    end.complete(e);
                }
            });
            thread.start();
            assertTrue(reader.isConnected());

            await().until(() -> {
                guard.look();
                return end.isDone();
            });
            assertFalse(writer.isOpen());
        }
    }

    @Test
    void whoHasNothingToWriteIsLeftAlone() throws IOException {
        PatientOutput.Guard impatient = new PatientOutput.Guard(0);
        try (OutputStream out = new PatientOutput(OutputStream.nullOutputStream(), impatient)) {
            out.write(new byte[200_000]);
            out.flush();

            impatient.look();

            assertFalse(Thread.interrupted());
        }
    }
}
