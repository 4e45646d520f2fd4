package io.quorumlog.client.cli.stream;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.codec.server.QuotedWords;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Sends commands that change streams. They are not idempotent, so an uncertain outcome is reported, not retried. */
@NullMarked
public final class StreamWrites {
    public static final String XADD = "xadd";

    private StreamWrites() {}

    /** Splits the line of a stream command. With {@code isEscaped}, the caller will unescape each word once more. */
    public static List<byte[]> words(byte[] line, boolean isEscaped) {
        List<byte[]> words = new ArrayList<>();
        for (QuotedWords reader = new QuotedWords(line); reader.hasNext(); ) {
            byte[] word = reader.next();
            if (!reader.wasQuoted() && ValueArguments.isRestMarker(words, word)) {
                words.add(reader.rest());
                break;
            }
            words.add(
                    isEscaped && reader.wasQuoted()
                            ? new String(word, StandardCharsets.ISO_8859_1)
                                    .replace("\\", "\\\\")
                                    .getBytes(StandardCharsets.ISO_8859_1)
                            : word);
        }
        return words;
    }

    /** Returns the replies to the first commands, as {@link QuorumLogClient#commandsOnce} does. */
    public static List<Reply> send(QuorumLogClient client, List<List<byte[]>> commands) {
        return client.commandsOnce(
                commands.stream().map(words -> words.toArray(new byte[0][])).toList());
    }

    /** A blocking xreadgroup waits in short requests, so that it may wait longer than the timeout for a reply. */
    static Reply sendOne(QuorumLogClient client, List<byte[]> words) {
        int at = Words.command(words).equals("xreadgroup") ? blockTime(words) : -1;
        long blockMs = at < 0 ? -1 : Words.number(new String(words.get(at), StandardCharsets.UTF_8));
        if (blockMs < 0) {
            return send(client, List.of(words)).get(0);
        }
        List<byte[]> slice = new ArrayList<>(words);
        long leftMs = blockMs == 0 ? Long.MAX_VALUE : blockMs;
        while (true) {
            long sliceMs = Math.min(leftMs, StreamTail.BLOCK_MS);
            slice.set(at, Long.toString(sliceMs).getBytes(StandardCharsets.UTF_8));
            Reply reply = send(client, List.of(slice)).get(0);
            leftMs -= sliceMs;
            if (leftMs == 0 || !(reply instanceof Reply.Nothing)) {
                return reply;
            }
        }
    }

    /** The position of the time after xreadgroup's last BLOCK option; -1 if there is none. */
    private static int blockTime(List<byte[]> words) {
        int found = -1;
        for (final int at : Keywords.positions(words)) {
            if (Keywords.at(words, at).equals("block") && at + 1 < words.size()) {
                found = at + 1;
            }
        }
        return found;
    }

    static boolean isUncertain(Reply reply) {
        return reply instanceof Reply.Failure failure && failure.code().equals("UNCERTAIN");
    }

    /** Returns the reply, or throws a {@link CommandFailure} if it is an error. */
    public static Reply checked(List<byte[]> words, Reply reply) {
        if (!(reply instanceof Reply.Failure failure)) {
            return reply;
        }
        if (!isUncertain(reply)) {
            throw new CommandFailure(failure.text());
        }
        String outcome = Words.command(words).equals(XADD)
                ? "the message may or may not be in the stream"
                : "the stream may or may not have changed";
        throw new CommandFailure(failure.text() + "; " + outcome + ": check before you retry");
    }
}
