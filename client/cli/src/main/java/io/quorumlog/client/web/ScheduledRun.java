package io.quorumlog.client.web;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.backup.ClusterNodes;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.StreamSettings;
import io.quorumlog.codec.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Moves a scheduled message to its target now. The transaction watches the stream, so it fails if the leader has just moved the message. */
@NullMarked
final class ScheduledRun {
    /** Each message that a producer adds meanwhile fails one. */
    private static final int ATTEMPTS = 50;

    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private ScheduledRun() {}

    /** Returns its ID in the target. */
    static MessageId run(
            final ClusterNodes nodes, final QuorumLogClient client, final byte[] stream, final MessageId id) {
        final byte[] target = StreamSettings.of(client, stream).scheduleTarget();
        if (target == null) {
            throw new StreamException("the stream has no SCHEDULE");
        }
        // That is the only error of XADD that would not stop the XDEL beside it.
        if (client.command(words("XINFO", "STREAM", target)) instanceof Reply.Array info
                && StreamReplies.id(StreamReplies.value(info.values(), "last-generated-id"))
                        .equals(MessageId.END)) {
            throw new StreamException("the target stream has used its last ID");
        }
        try (NodeConnection node = nodes.openLeader()) {
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                final List<Message> found =
                        StreamReplies.messages(send(node, words("WATCH", stream), words("XRANGE", stream, id, id)));
                if (found.isEmpty()) {
                    throw new StreamException(id + " is no longer scheduled: it has moved, or was canceled");
                }
                final Object[] add = Stream.concat(Stream.of("XADD", target, "*"), found.get(0).fields().stream())
                        .toArray();
                final Reply outcome = send(node, words("MULTI"), words(add), words("XDEL", stream, id), words("EXEC"));
                if (!(outcome instanceof Reply.Nothing)) {
                    return StreamReplies.id(array(outcome, 2).get(0));
                }
            }
        } catch (IOException e) {
            throw new StreamException("UNCERTAIN " + e.getMessage()
                    + "; the message has moved unless it is still listed, and a retry is safe");
        }
        throw new StreamException("the stream changes too often; nothing has moved, so try again");
    }

    /** Returns the last reply, or throws the first error. */
    private static Reply send(final NodeConnection node, final byte[][]... commands) throws IOException {
        final ByteArrayOutputStream requests = new ByteArrayOutputStream();
        Arrays.stream(commands).map(Requests::of).forEach(requests::writeBytes);
        node.send(requests.toByteArray(), System.nanoTime() + TIMEOUT_NS);
        for (int i = 1; i < commands.length; i++) {
            StreamReplies.checked(node.receive(System.nanoTime() + TIMEOUT_NS));
        }
        return StreamReplies.checked(node.receive(System.nanoTime() + TIMEOUT_NS));
    }
}
