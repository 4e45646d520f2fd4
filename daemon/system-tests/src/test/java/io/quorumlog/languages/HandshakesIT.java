package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What libraries ask of a node when they connect. */
@Tag("slow")
final class HandshakesIT {
    private static final String GLIDE = """
            import {GlideClient} from "@valkey/valkey-glide";
            const addresses = [PORTS].map(port => ({host: "127.0.0.1", port}));
            const client = await GlideClient.createClient({addresses, requestTimeout: 60000, advancedConfiguration: {connectionTimeout: 60000}});
            for (;;) {
                await client.xadd("s", [["f", "v"]]);
                console.log(await client.xlen("s"));
                await new Promise(resolve => setTimeout(resolve, 10));
            }
            """;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @ParameterizedTest
    @ValueSource(strings = {"on", "as-master"})
    void glideWritesThroughALeaderChange(final String forward) {
        Library.IOREDIS.assume(); // GLIDE is installed beside it.
        cluster.setting("forward", forward).startAll();
        cluster.awaitLevel(Level.NEWEST);
        cluster.lead(2);
        final String ports = (forward.equals("on") ? List.of(1, 2, 3) : List.of(1))
                .stream().map(id -> Integer.toString(cluster.clientPort(id))).collect(Collectors.joining(","));
        try (RunningProgram glide = Library.IOREDIS.start(cluster.directory(), GLIDE.replace("PORTS", ports))) {
            glide.awaitLines("a first message", lines -> lines.contains("1"));
            cluster.lead(3);
            final String later = Integer.toString(glide.lines().size() + 10);
            glide.awaitLines("further messages", lines -> lines.contains(later));
        }
    }

    @Test
    void oldRedisPyParsesClientInfoAndIoredisCannotFlushAnotherDatabase() {
        Library.REDIS_PY_4.assume();
        Library.IOREDIS.assume();
        cluster.startAll();
        final String url = "'redis://" + cluster.clientAddress(1);
        try (RunningProgram python = Library.REDIS_PY_4.start(
                        cluster.directory(),
                        "import redis\nprint(redis.from_url(" + url + "').client_info()['multi'])");
                RunningProgram node = Library.IOREDIS.start(
                        cluster.directory(),
                        "import Redis from 'ioredis'; console.log(await new Redis(" + url
                                + "/1').on('error', () => {}).flushdb().catch(e => e.message));")) {
            assertEquals(List.of("-1"), python.awaitEnd());
            final List<String> lines = node.awaitLines("a reply", all -> !all.isEmpty());
            assertTrue(lines.get(0).startsWith("ERR this connection has sent SELECT '1'"), lines::toString);
        }
    }
}
