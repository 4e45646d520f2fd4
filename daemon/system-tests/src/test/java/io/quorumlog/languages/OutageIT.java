package io.quorumlog.languages;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.LoadBalancer;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Programs that know only the failures of Redis, behind the manual's HAProxy. */
@Tag("slow")
final class OutageIT {
    /** It takes each reply for messages, so null or an error ends it. */
    private static final String READER = """
            import Redis from "ioredis";
            const redis = new Redis(PORT, "127.0.0.1", {maxRetriesPerRequest: null});
            redis.on("error", () => {});
            for (let last = "0"; ; ) {
                const [[, messages]] = await redis.xread("BLOCK", 0, "STREAMS", "events", last);
                messages.forEach(([, fields]) => console.log(fields[1]));
                last = messages.at(-1)[0];
            }
            """;

    /** As Debezium's sink, it retries only after two seconds, a broken connection or Redis' OOM error. */
    private static final String SINK = """
            import itertools, time, redis
            from redis.backoff import NoBackoff
            from redis.retry import Retry
            sink = redis.Redis(port=PORT, socket_timeout=2, retry=Retry(NoBackoff(), 0))
            for number in itertools.count():
                while True:
                    try:
                        sink.xadd("events", {"number": number})
                    except (redis.ConnectionError, redis.TimeoutError):
                        print("retry", flush=True)
                        time.sleep(0.1)
                        continue
                    except redis.ResponseError as error:
                        if "command not allowed when used memory > 'maxmemory'" in str(error):
                            continue
                    break
                print(number, flush=True)
                time.sleep(0.01)
            """;

    private final int firstHttpPort = FreePorts.nextRun(3);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).withShortElectionTimeout();

    @BeforeEach
    void start() {
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.setting(id, "http", firstHttpPort + id - 1));
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    }

    private LoadBalancer balancer() throws IOException {
        return LoadBalancer.toAnyNode(cluster, id -> firstHttpPort + id - 1);
    }

    private RunningProgram start(final Library library, final String program, final int port) {
        library.assume();
        return library.start(cluster.directory(), program.replace("PORT", Integer.toString(port)));
    }

    private static List<String> sent(final List<String> lines) {
        return lines.stream().filter(line -> !line.equals("retry")).toList();
    }

    private static void awaitAllRead(final RunningProgram sink, final RunningProgram reader) {
        final int before = sent(sink.lines()).size();
        final List<String> sent =
                sent(sink.awaitLines("further events", lines -> sent(lines).size() > before + 5));
        reader.awaitLines("every event that counts as sent", lines -> lines.containsAll(sent));
    }

    @Test
    void readerAndSinkOutlastARollingRestartAndAFrozenNode() throws IOException {
        try (LoadBalancer balancer = balancer();
                RunningProgram reader = start(Library.IOREDIS, READER, balancer.port());
                RunningProgram sink = start(Library.REDIS_PY, SINK, balancer.port())) {
            awaitAllRead(sink, reader);
            for (int id = 1; id <= 3; id++) {
                assertEquals(0, cluster.terminate(id));
                cluster.start(id);
                cluster.awaitCommit(id, cluster.figure(cluster.awaitAllCount(), "commit_index"));
                awaitAllRead(sink, reader);
            }
            untilTrue("the reader to block", () -> nodeOfReader() != 0);
            final int frozen = Math.max(1, nodeOfReader());
            cluster.pause(frozen);
            awaitAllRead(sink, reader);
            cluster.resume(frozen);
        }
    }

    private int nodeOfReader() {
        for (int id = 1; id <= 3; id++) {
            try (RespClient client = cluster.client(id)) {
                if (client.call("CLIENT", "LIST").toString().contains("cmd=xread")) {
                    return id;
                }
            }
        }
        return 0;
    }

    @Test
    void readerAndSinkOutlastALostMajority() throws IOException {
        cluster.lead(2);
        try (RunningProgram reader = start(Library.IOREDIS, READER, cluster.clientPort(1));
                RunningProgram sink = start(Library.REDIS_PY, SINK, cluster.clientPort(1))) {
            awaitAllRead(sink, reader);
            List.of(2, 3).forEach(cluster::kill);
            sink.awaitLines("four timeouts", lines -> lines.size() - sent(lines).size() >= 4);
            List.of(2, 3).forEach(cluster::start);
            awaitAllRead(sink, reader);
        }
    }

    @Test
    void nodeThatIsNotReadyKeepsItsConnectionsAndGetsNoNewOnes() throws IOException {
        try (LoadBalancer balancer = balancer()) {
            untilTrue("HAProxy", () -> isServed(balancer));
            try (RespClient client = new RespClient(balancer.port())) {
                final int own = Integer.parseInt(client.status().get("node_id"));
                IntStream.rangeClosed(1, 3).filter(id -> id != own).forEach(cluster::kill);
                assertInstanceOf(RespClient.Failure.class, client.call("XLEN", "s"));
                untilTrue("new connections to be refused", () -> !isServed(balancer));
                assertTrue(client.call("XLEN", "s").toString().contains("NOLEADER"));
            }
        }
    }

    private static boolean isServed(final LoadBalancer balancer) {
        try (RespClient client = new RespClient(balancer.port())) {
            return client.call("PING").equals("PONG");
        } catch (final UncheckedIOException closed) {
            return false;
        }
    }
}
