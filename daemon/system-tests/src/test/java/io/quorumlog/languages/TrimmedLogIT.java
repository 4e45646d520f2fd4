package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each program on the page fails when the entries at its position are trimmed, and skips none of them.
 * Proxies play that in front of a cluster that has its whole log.
 */
@Tag("slow")
final class TrimmedLogIT {
    /** Another address of this machine, at which clients are told to find the nodes; there the proxies listen. */
    private static final String PROXY_HOST = "127.0.0.2";

    private static final Pattern READ = Pattern.compile("READ\r\n\\$[0-9]+\r\n([0-9]+)\r\n");

    private static final ProcessCluster CLUSTER = new ProcessCluster(3) {
        @Override
        public String clusterSetting() {
            return super.clusterSetting().replaceAll("=([^:]+):([0-9]+):([0-9]+)", "=$1:$2/" + PROXY_HOST + ":$3");
        }
    };

    private static final List<NodeProxy> PROXIES = new ArrayList<>();

    /** Index of the first entry that is not trimmed. */
    private static volatile long first = 1;

    @BeforeAll
    static void startCluster() throws IOException {
        CLUSTER.open();
        CLUSTER.startAll();
        for (int id = 1; id <= CLUSTER.size(); id++) {
            final int port = CLUSTER.clientPort(id);
            PROXIES.add(new NodeProxy(
                    PROXY_HOST, port, new InetSocketAddress("127.0.0.1", port), TrimmedLogIT::answerOfATrimmedLog));
        }
    }

    @AfterAll
    static void endCluster() throws IOException {
        PROXIES.forEach(NodeProxy::close);
        CLUSTER.close();
    }

    private static String answerOfATrimmedLog(final String request) {
        final Matcher read = READ.matcher(request);
        final long from = read.find() ? Long.parseLong(read.group(1)) : 0;
        return from > 0 && from < first
                ? "-TRIMMED " + first + " entries below " + first + " are trimmed\r\n"
                : NodeProxy.Play.HAND_ON;
    }

    @ParameterizedTest
    @EnumSource
    void failsAndKeepsItsPosition(final Library library) throws IOException {
        library.assume();
        for (int i = 0; i < 3; i++) {
            CLUSTER.append("missed");
        }
        final long last = CLUSTER.append("missed");
        final Path directory =
                Files.createDirectories(CLUSTER.directory().resolve("programs").resolve(library.name()));
        final String position = CLUSTER.status(CLUSTER.awaitLeader()).get("cluster_id") + " " + (last - 3);
        Files.writeString(directory.resolve("position"), position);
        first = last + 1;

        // Ours goes to the addresses that it is given, if one of them leads; the others only ask there.
        final String program = library.program(CLUSTER).replace("127.0.0.1", PROXY_HOST);
        try (RunningProgram running = library.start(directory, program)) {
            final List<String> lines = running.awaitEnd();

            assertNotEquals(0, running.exitStatus());
            assertTrue(lines.toString().contains("entries below " + first + " are trimmed"), lines::toString);
            assertFalse(lines.stream().anyMatch(line -> line.startsWith("tail ")), lines::toString);
        }
        assertEquals(position, Files.readString(directory.resolve("position")));
    }
}
