package io.quorumlog.client.cli;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.CommandRunner.CommandFailure;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.util.Arrays;
import java.util.List;

/** Sends commands that change streams. They are not idempotent, so an uncertain outcome is reported, not retried. */
final class StreamWrites {
    static final String XADD = "xadd";

    /** After a field of xadd, it makes the rest of the line the value. */
    private static final byte[] REST = {'-', '-'};

    private static final int FIRST_VALUE = 4;

    private StreamWrites() {}

    /** The position of the {@code --} in an xadd; -1 if there is none. */
    static int restMarker(List<byte[]> words) {
        if (words.size() > FIRST_VALUE && CommandRunner.command(words).equals(XADD)) {
            for (int i = FIRST_VALUE; i < words.size(); i++) {
                if (Arrays.equals(words.get(i), REST)) {
                    return i;
                }
            }
        }
        return -1;
    }

    /** Returns the replies to the first commands, as {@link QuorumLogClient#commandsOnce} does. */
    static List<Reply> send(QuorumLogClient client, List<List<byte[]>> commands) {
        return client.commandsOnce(
                commands.stream().map(words -> words.toArray(new byte[0][])).toList());
    }

    static boolean isUncertain(Reply reply) {
        return reply instanceof Reply.Failure failure && failure.code().equals("UNCERTAIN");
    }

    /** @throws CommandFailure if the reply is an error. */
    static Reply checked(List<byte[]> words, Reply reply) {
        if (!(reply instanceof Reply.Failure failure)) {
            return reply;
        }
        if (!isUncertain(reply)) {
            throw new CommandFailure(StreamReplies.explain(failure));
        }
        String outcome = CommandRunner.command(words).equals(XADD)
                ? "the message may or may not be in the stream"
                : "the stream may or may not have changed";
        throw new CommandFailure(failure.text() + "; " + outcome + ": check before you retry");
    }
}
