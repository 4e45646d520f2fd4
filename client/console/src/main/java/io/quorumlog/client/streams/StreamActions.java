package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The changes that an operator makes, in the CLI or the console. Each throws a {@link StreamException} if it is refused. */
public final class StreamActions {

    private final QuorumLogClient client;

    public StreamActions(QuorumLogClient client) {
        this.client = client;
    }

    /** Sends a command at most once. */
    public Reply change(Object... command) {
        Reply reply = client.commandsOnce(List.<byte[][]>of(words(command))).get(0);
        if (reply instanceof Reply.Failure failure && failure.code().equals("UNCERTAIN")) {
            throw new StreamException(
                    failure.text() + "; the stream may or may not have changed: check before you retry");
        }
        return StreamReplies.checked(reply);
    }

    /** Makes a group continue at an ID, or at the end if that is earlier, so that it skips no future message. Returns its last delivered ID. */
    public MessageId seek(byte[] stream, byte[] group, MessageId first) {
        final MessageId last = lastBefore(stream, first);
        // Only $ also skips the messages that wait for their ORDERBY key.
        change("XGROUP", "SETID", stream, group, first.equals(MessageId.END) ? "$" : last);
        return last;
    }

    /** The lag that {@link #seek} would give a group. */
    public long lagAfterSeek(final byte[] stream, final MessageId first) {
        return number(client.command(words("XINFO", "LAG", stream, lastBefore(stream, first))));
    }

    private MessageId lastBefore(final byte[] stream, final MessageId first) {
        if (first.isTime()) {
            requireTimeIds(stream);
        }
        final StreamInfo info = new StreamReader(client, stream).info();
        return info != null && first.isAfter(info.lastId()) ? info.lastId() : first.previous();
    }

    /** Among counters, a generated ID would block the producer's next one, and any time would mean the end. */
    public void requireTimeIds(byte[] stream) {
        final MessageId counter = lastCounter(stream);
        if (counter != null) {
            throw new StreamException(
                    "the stream's IDs, such as " + counter + ", are not times; use xadd or seek with an ID");
        }
    }

    /** The stream's last ID, if that is a counter. */
    @Nullable
    MessageId lastCounter(final byte[] stream) {
        final StreamInfo info = new StreamReader(client, stream).info();
        return info == null || info.lastId().isTime() || info.lastId().equals(MessageId.ZERO) ? null : info.lastId();
    }
}
