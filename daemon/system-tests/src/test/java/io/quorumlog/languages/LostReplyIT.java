package io.quorumlog.languages;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * With the options on the page, a library does not repeat an append by itself when the connection breaks before the reply: the
 * call fails, and the entry is in the log once. quorumlog-client repeats it as a writer, so its call succeeds.
 */
@Tag("slow")
final class LostReplyIT {
    private static final int MANY = 20;
    /** Another address of this machine, at which clients are told to find the nodes; there the proxies listen. */
    private static final String PROXY_HOST = "127.0.0.2";

    /** Shared by all cases: each library has payloads of its own. */
    private static final ProcessCluster CLUSTER = new ProcessCluster(3) {
        @Override
        public String clusterSetting() {
            return super.clusterSetting().replaceAll("=([^:]+):([0-9]+):([0-9]+)", "=$1:$2/" + PROXY_HOST + ":$3");
        }
    };

    private static final List<NodeProxy> PROXIES = new ArrayList<>();
    private static final AtomicBoolean LOSES_NEXT = new AtomicBoolean();

    @BeforeAll
    static void startCluster() throws IOException {
        CLUSTER.open();
        CLUSTER.startAll();
        CLUSTER.awaitLevel(Level.NEWEST);
        for (int id = 1; id <= CLUSTER.size(); id++) {
            final int port = CLUSTER.clientPort(id);
            PROXIES.add(new NodeProxy(
                    PROXY_HOST,
                    port,
                    new InetSocketAddress("127.0.0.1", port),
                    request -> request.contains("APPEND") && LOSES_NEXT.compareAndSet(true, false)
                            ? NodeProxy.Play.LOSE_REPLY
                            : NodeProxy.Play.HAND_ON));
        }
    }

    @AfterAll
    static void endCluster() throws IOException {
        PROXIES.forEach(NodeProxy::close);
        CLUSTER.close();
    }

    @ParameterizedTest
    @EnumSource
    void appendIsNotDuplicatedWhenItsReplyIsLost(final Library library) throws IOException {
        library.assume();
        LOSES_NEXT.set(false);
        final Path directory = Files.createDirectories(CLUSTER.directory().resolve(library.name()));
        // Ours goes to the addresses that it is given, if one of them leads; the others only ask there.
        final String program = library == Library.QUORUMLOG_CLIENT
                ? library.load(CLUSTER).replace("127.0.0.1", PROXY_HOST)
                : library.load(CLUSTER);
        try (RunningProgram load = library.start(directory, program)) {
            awaitMore(load);
            LOSES_NEXT.set(true);
            untilTrue("a reply to be lost", () -> !LOSES_NEXT.get());
            final LoadRecord record = awaitMore(load);

            load.close();
            final List<RespClient.Entry> log = CLUSTER.awaitEqualLogs();
            record.check(library, log);
            if (library == Library.QUORUMLOG_CLIENT) {
                assertEquals(List.of(), record.failures());
                return;
            }
            final Set<String> payloads =
                    log.stream().map(RespClient.Entry::payload).collect(Collectors.toSet());
            // A library may refuse some more calls until it is connected again; those were never sent.
            final List<LoadRecord.Call> lost = record.calls().stream()
                    .filter(call -> !call.isAcknowledged() && payloads.contains(library.payload(call.number())))
                    .toList();
            assertEquals(1, lost.size(), () -> "calls that failed though their entry is in the log: " + lost);
        }
    }

    private static LoadRecord awaitMore(final RunningProgram load) {
        final long before = LoadRecord.of(load.lines()).acknowledged();
        return LoadRecord.of(load.awaitLines(
                MANY + " appends more", lines -> LoadRecord.of(lines).acknowledged() >= before + MANY));
    }
}
