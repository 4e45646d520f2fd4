package io.quorumlog.libraries;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** A cluster whose members advertise the ports of a {@link PipelineProxy}, so that no library goes around it. */
@NullMarked
final class ProxiedCluster extends ProcessCluster {
    private final int firstProxyPort;

    ProxiedCluster(final int size) {
        super(size);
        firstProxyPort = FreePorts.nextRun(size);
    }

    void attach(final PipelineProxy proxy) throws IOException {
        for (int id = 1; id <= size(); id++) {
            proxy.listen(proxyPort(id), clientPort(id));
        }
    }

    @Override
    public String servers() {
        return list(id -> "127.0.0.1:" + proxyPort(id));
    }

    @Override
    public String clusterSetting() {
        return list(id -> id + "=127.0.0.1:" + peerPort(id) + ":" + proxyPort(id));
    }

    @Override
    public List<String> arguments(final int id) {
        final List<String> arguments = super.arguments(id);
        arguments.add("--client-listen=" + clientPort(id));
        return arguments;
    }

    private int proxyPort(final int id) {
        return firstProxyPort + id - 1;
    }

    private String list(final IntFunction<String> member) {
        return IntStream.rangeClosed(1, size()).mapToObj(member).collect(Collectors.joining(","));
    }
}
