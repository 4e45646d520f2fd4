package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Many TLS handshakes at once never hold up the leader for the default election timeout. */
@Tag("faults")
@Tag("timing")
final class TlsCrowdIT {
    private static final int CROWD = 200;
    private static final int TIMES = 3;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3)
            .withShortElectionTimeout()
            .withProductionFlags()
            .setting("tls-clients", "both")
            .setting("tls-peers", "only")
            .setting("anonymous", "any");

    @Test
    void crowdThatShakesHandsAgainAndAgainChangesNoLeader() throws Exception {
        final TestCertificates certificates =
                TestCertificates.in(cluster.directory().resolve("certificates"));
        final TestCertificates.Pair node = certificates.local("node");
        final TestCertificates.Pair user = certificates.user("ops");
        final int leader = cluster.setting("tls-cert", node.cert())
                .setting("tls-key", node.key())
                .setting("tls-ca", certificates.ca())
                .startAll();
        final long term = cluster.term();
        final List<SSLSocketFactory> times = new ArrayList<>();
        for (int i = 0; i < TIMES; i++) {
            // A new context each time, so that no session is resumed.
            final TlsFiles files = new TlsFiles(user.cert(), user.key(), certificates.ca());
            times.add(files.context().getSocketFactory());
        }
        final CyclicBarrier start = new CyclicBarrier(CROWD);
        final ExecutorService threads = Executors.newFixedThreadPool(CROWD);
        try (RespClient client = cluster.client(leader)) {
            final List<Future<?>> crowd = new ArrayList<>();
            for (int i = 0; i < CROWD; i++) {
                crowd.add(threads.submit(() -> {
                    for (final SSLSocketFactory sockets : times) {
                        start.await(ProcessCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
                        assertEquals("+PONG\r\n", answerToPing(sockets, leader));
                    }
                    return null;
                }));
            }
            while (!crowd.stream().allMatch(Future::isDone)) {
                assertInstanceOf(Long.class, client.call("APPEND", "in the crowd"));
                Thread.sleep(10); // leaves the cores to the handshakes
            }
            for (final Future<?> one : crowd) {
                one.get();
            }
        } finally {
            threads.shutdownNow();
        }
        assertEquals(leader + " in term " + term, cluster.awaitLeader() + " in term " + cluster.term());
    }

    private String answerToPing(final SSLSocketFactory sockets, final int id) throws IOException {
        try (Socket socket = sockets.createSocket("127.0.0.1", cluster.clientPort(id))) {
            socket.setSoTimeout((int) ProcessCluster.PATIENCE.toMillis());
            socket.getOutputStream().write("PING\r\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(7), StandardCharsets.US_ASCII);
        }
    }
}
