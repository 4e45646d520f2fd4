package io.quorumlog.bench.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** A connection to quorumlog or Redis that works with one stream and its consumer group. An error reply is an exception. */
final class GroupClient implements AutoCloseable {
    static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(60);

    static final String GROUP = "workers";
    /** An ordered message has its key before the payload, and a scheduled one its time. */
    private static final List<Reply> LEADING_FIELDS =
            List.of(new Reply.Bulk("k".getBytes(US_ASCII)), new Reply.Bulk("at".getBytes(US_ASCII)));

    private static final List<Reply> FIELDS =
            List.of(new Reply.Bulk("p".getBytes(US_ASCII)), new Reply.Bulk(StreamLoad.PAYLOAD.getBytes(US_ASCII)));

    private final NodeQuery connection;
    private final InetSocketAddress address;
    private final String stream;

    GroupClient(final InetSocketAddress address, final String stream) throws IOException {
        this.stream = stream;
        this.address = address;
        connection = new NodeQuery(address, Access.ANONYMOUS, PATIENCE_NS);
    }

    static byte[] createRequest(final String stream) {
        return Requests.of("XGROUP", "CREATE", stream, GROUP, "$", "MKSTREAM");
    }

    /** @param blockMs 0 for no limit */
    static String readCommand(final String stream, final String consumer, final int blockMs) {
        return "XREADGROUP GROUP " + GROUP + " " + consumer + " COUNT 100 BLOCK " + blockMs + " STREAMS " + stream
                + " >";
    }

    byte[] readRequest(final String consumer, final int blockMs) {
        return Requests.of(readCommand(stream, consumer, blockMs).split(" ", -1));
    }

    /** A pipeline of this many XADDs. */
    byte[] addRequest(final int messages) {
        return new String(Requests.of("XADD", stream, "*", "p", StreamLoad.PAYLOAD), US_ASCII)
                .repeat(messages)
                .getBytes(US_ASCII);
    }

    /** The same, each with one of this many keys in the field {@code k}. */
    byte[] addRequest(final int messages, final int keys, final Random random) {
        final ByteArrayOutputStream requests = new ByteArrayOutputStream();
        random.ints(messages, 0, keys)
                .forEach(key -> requests.writeBytes(
                        Requests.of("XADD", stream, "*", "k", "key-" + key, "p", StreamLoad.PAYLOAD)));
        return requests.toByteArray();
    }

    byte[] acknowledgeRequest(final List<Reply.Bulk> ids) {
        final List<byte[]> words = new ArrayList<>(
                List.of("XACK".getBytes(US_ASCII), stream.getBytes(US_ASCII), GROUP.getBytes(US_ASCII)));
        ids.forEach(id -> words.add(id.bytes()));
        return Requests.of(words.toArray(byte[][]::new));
    }

    void send(final byte[] request) throws IOException {
        connection.send(request);
    }

    Reply receive() throws IOException {
        return connection.receiveValue();
    }

    Reply call(final byte[] request) throws IOException {
        send(request);
        return receive();
    }

    /** Receives the reply to XREADGROUP, checks the messages' fields, and returns their IDs. */
    List<Reply.Bulk> receiveMessages() throws IOException {
        final Reply reply = receive();
        final List<Reply.Bulk> ids = new ArrayList<>();
        if (reply instanceof Reply.Array) {
            for (final Reply message : ((Reply.Array) element(element(reply, 0), 1)).values()) {
                final List<Reply> fields = ((Reply.Array) element(message, 1)).values();
                final int payloadStart = LEADING_FIELDS.contains(fields.get(0)) ? 2 : 0;
                check(
                        fields.subList(payloadStart, fields.size()).equals(FIELDS),
                        "a message was delivered with other fields");
                ids.add((Reply.Bulk) element(message, 0));
            }
        }
        return ids;
    }

    void receiveAcknowledged(final int messages) throws IOException {
        check(receive().equals(new Reply.Number(messages)), "XACK did not count all delivered messages");
    }

    void checkNothingPending() throws IOException {
        final Reply summary = call(Requests.of("XPENDING", stream, GROUP));
        check(element(summary, 0).equals(new Reply.Number(0)), "acknowledged messages are still pending");
    }

    void check(final boolean isRight, final String problem) throws IOException {
        if (!isRight) {
            throw new IOException(address + ": " + problem);
        }
    }

    private static Reply element(final Reply array, final int position) {
        return ((Reply.Array) array).values().get(position);
    }

    @Override
    public void close() {
        connection.close();
    }
}
