package io.quorumlog.process;

import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntUnaryOperator;

/** HAProxy in front of three nodes, with the configuration of {@code docs/operate/load-balancer.md}. */
public final class LoadBalancer implements AutoCloseable {
    private final int port = FreePorts.next();
    private final Process process;

    /** {@code httpPort} gives each node's {@code http} setting by its ID. */
    public LoadBalancer(final ProcessCluster cluster, final IntUnaryOperator httpPort) throws IOException {
        String text = Files.readString(Version.ROOT.resolve("docs/operate/load-balancer.md"))
                .replaceFirst("(?s).*```haproxy\n(.*?)```.*", "$1")
                .replace(":6379", ":" + port);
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
