package io.quorumlog.process;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;

/** HAProxy in front of three nodes, with the configuration of {@code docs/operate/load-balancer.md}. */
public final class LoadBalancer implements AutoCloseable {
    private final int port = FreePorts.next();
    private final Process process;

    /** Routes to the leader. {@code httpPort} gives each node's {@code http} setting by its ID. */
    public LoadBalancer(final ProcessCluster cluster, final IntUnaryOperator httpPort) throws IOException {
        this(cluster, httpPort, true);
    }

    public static LoadBalancer toAnyNode(final ProcessCluster cluster, final IntUnaryOperator httpPort)
            throws IOException {
        return new LoadBalancer(cluster, httpPort, false);
    }

    private LoadBalancer(final ProcessCluster cluster, final IntUnaryOperator httpPort, final boolean isForLeader)
            throws IOException {
        final List<String> blocks = Pattern.compile("(?s)```haproxy\n(.*?)```")
                .matcher(Files.readString(Version.ROOT.resolve("docs/operate/load-balancer.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        String text = blocks.get(0).replace(":6379", ":" + port);
        text = isForLeader
                ? text.replaceFirst(" *option httpchk.*\n(.*http-check.*\n)*.*default-server.*\n", blocks.get(1))
                : text;
        for (int id = 1; id <= cluster.size(); id++) {
            text = text.replace(
                    "10.0.0." + id + ":6500 port 7500", cluster.clientAddress(id) + " port " + httpPort.applyAsInt(id));
        }
        final Path configuration = Files.writeString(cluster.directory().resolve("haproxy.cfg"), text);
        process = new ProcessBuilder(UnpackedTool.HAPROXY.path(), "-db", "-f", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(cluster.directory().resolve("haproxy.log").toFile())
                .start();
    }

    public int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
