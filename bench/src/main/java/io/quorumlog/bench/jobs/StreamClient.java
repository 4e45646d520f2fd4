package io.quorumlog.bench.jobs;

import static io.quorumlog.bench.jobs.Broker.GROUP;
import static io.quorumlog.bench.jobs.Broker.QUEUE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A producer or worker of quorumlog or Redis. It waits for the reply to each acknowledgment. */
final class StreamClient implements Broker.Client {
    static final String CREATE = "XGROUP CREATE " + QUEUE + " " + GROUP + " 0 MKSTREAM";

    private final NodeQuery connection;
    private final boolean pipelines;
    private final boolean deletes;
    private final byte[] read;
    private final List<String> ids = new ArrayList<>();
    private boolean isReadSent;

    /** With {@code deletes}, it acknowledges with XACKDEL. */
    StreamClient(final InetSocketAddress address, final Scenario scenario, final boolean deletes) throws IOException {
        this.deletes = deletes;
        pipelines = scenario == Scenario.PIPELINED;
        read = Requests.of(
                ("XREADGROUP GROUP " + GROUP + " " + Thread.currentThread().getName() + " COUNT "
                                + scenario.jobsPerRead() + " BLOCK " + Broker.BLOCK_MS + " STREAMS " + QUEUE + " >")
                        .split(" ", -1));
        connection = new NodeQuery(address);
    }

    @Override
    public void send(final byte[] job) throws IOException {
        connection.send(Requests.of(ascii("XADD"), ascii(QUEUE), ascii("*"), ascii("job"), job));
        connection.receiveValue();
    }

    @Override
    public List<byte[]> take() throws IOException {
        if (!isReadSent) {
            connection.send(read);
        }
        isReadSent = false;
        ids.clear();
        final List<byte[]> jobs = new ArrayList<>();
        if (connection.receiveValue() instanceof Reply.Array streams) {
            for (final Reply message :
                    elements(elements(streams.values().get(0)).get(1))) {
                ids.add(((Reply.Bulk) elements(message).get(0)).text());
                jobs.add(((Reply.Bulk) elements(elements(message).get(1)).get(1)).bytes());
            }
        }
        return jobs;
    }

    @Override
    public void acknowledge() throws IOException {
        final List<String> words = new ArrayList<>(
                deletes
                        ? List.of("XACKDEL", QUEUE, GROUP, "IDS", Integer.toString(ids.size()))
                        : List.of("XACK", QUEUE, GROUP));
        words.addAll(ids);
        final byte[] request = Requests.of(words.toArray(String[]::new));
        connection.send(
                pipelines
                        ? ByteBuffer.allocate(request.length + read.length)
                                .put(request)
                                .put(read)
                                .array()
                        : request);
        isReadSent = pipelines;
        connection.receiveValue();
    }

    /** The group's pending messages and its lag. */
    static long unfinished(final InetSocketAddress address) throws IOException {
        try (NodeQuery query = new NodeQuery(address)) {
            final List<Reply> group =
                    elements(elements(query.ask("XINFO GROUPS " + QUEUE)).get(0));
            return count(group, "pending") + count(group, "lag");
        }
    }

    /** Redis may report an unknown lag until the group has caught up. */
    private static long count(final List<Reply> fields, final String name) {
        return fields.get(fields.indexOf(new Reply.Bulk(ascii(name))) + 1) instanceof Reply.Number number
                ? number.value()
                : 1;
    }

    private static List<Reply> elements(final Reply array) {
        return ((Reply.Array) array).values();
    }

    private static byte[] ascii(final String text) {
        return text.getBytes(US_ASCII);
    }

    @Override
    public void close() {
        connection.close();
    }
}
