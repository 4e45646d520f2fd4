package io.quorumlog.bench.jobs;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A queue with redelivery, dead letters and the removal of finished jobs. */
final class QuorumLogBroker implements Broker {
    private final String name;
    private final LocalCluster cluster;

    QuorumLogBroker(final String name, final LocalCluster cluster) throws IOException {
        this.name = name;
        this.cluster = cluster;
        try (NodeQuery query = new NodeQuery(cluster.address(cluster.awaitLeader()))) {
            query.ask(List.of(
                    StreamClient.CREATE,
                    "XGROUP POLICY " + QUEUE + " " + GROUP + " REDELIVER " + REDELIVER_MS + " MAXDELIVER "
                            + MAX_DELIVERIES + " DEADLETTER dead",
                    "XCFGSET " + QUEUE + " TRIMACKED 0"));
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String configuration() {
        return "A majority flushes each job, delivery and acknowledgment before the reply.";
    }

    @Override
    public boolean supports(final Scenario scenario) {
        return !scenario.killsLeader() || cluster.addresses().size() == REPLICAS;
    }

    @Override
    public int awaitLeader() {
        return cluster.awaitLeader();
    }

    @Override
    public Client connect(final int node, final Scenario scenario) throws IOException {
        return new StreamClient(cluster.address(node), scenario, false);
    }

    @Override
    public long unfinished(final int leader) throws IOException {
        return StreamClient.unfinished(cluster.address(leader));
    }

    @Override
    public ProcessHandle process(final int node) {
        return cluster.process(node);
    }

    @Override
    public void restart(final int node) throws IOException {
        cluster.restart(node);
    }

    @Override
    public double logBytes(final int node) throws IOException {
        try (NodeQuery query = new NodeQuery(cluster.address(node))) {
            return ((Reply.Bulk) query.ask("METRICS"))
                    .text()
                    .lines()
                    .filter(line -> line.startsWith("quorumlog_flushed_bytes_total"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .findFirst()
                    .orElse(Double.NaN);
        }
    }

    @Override
    public Optional<String> libraryServers() {
        return Optional.of(cluster.addresses().stream()
                .map(node -> node.getHostString() + ":" + node.getPort())
                .collect(Collectors.joining(",")));
    }
}
