package io.quorumlog.bench.jobs;

import io.quorumlog.bench.Contender;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;

/** A consumer group on one unreplicated Redis. */
final class RedisBroker implements Broker {
    private final String name;
    private final Contender.Target server;
    /** XACKDEL needs Redis 8.2. */
    private final boolean deletes;

    RedisBroker(final Contender redis) throws IOException {
        name = redis.name();
        server = redis.prepare();
        try (NodeQuery query = new NodeQuery(server.address())) {
            query.ask(StreamClient.CREATE);
            query.send("XACKDEL " + QUEUE + " " + GROUP + " IDS 1 0-1");
            deletes = !(query.receive() instanceof Reply.Failure);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String configuration() {
        return "One server flushes each job, delivery and " + (deletes ? "XACKDEL" : "XACK") + " before the reply.";
    }

    @Override
    public boolean supports(final Scenario scenario) {
        return !scenario.killsLeader();
    }

    @Override
    public int awaitLeader() {
        return 1;
    }

    @Override
    public Client connect(final int node, final Scenario scenario) throws IOException {
        return new StreamClient(server.address(), scenario, deletes);
    }

    @Override
    public long unfinished(final int leader) throws IOException {
        return StreamClient.unfinished(server.address());
    }

    @Override
    public ProcessHandle process(final int node) {
        return server.process();
    }

    @Override
    public void restart(final int node) {
        throw new UnsupportedOperationException("one server has no failover");
    }
}
