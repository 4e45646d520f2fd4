package io.quorumlog.client.cli.stream;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Warns of a command that ends a SCHEDULE together with its stream, because later messages are then accepted and never move. */
@NullMarked
final class ScheduleWarning {
    /** Each takes a request. The leader's log has the warning for all streams. */
    private static final int MAX_STREAMS = 20;

    private ScheduleWarning() {}

    /** The lines to print if the command succeeds. It must be called before the command is sent. */
    static List<String> before(final List<byte[]> words, final QuorumLogClient client) {
        final int streams = switch (Words.command(words)) {
            case "del", "unlink" -> MAX_STREAMS;
            case "expire", "pexpire", "expireat", "pexpireat" -> 1;
            default -> 0;
        };
        return words.stream()
                .skip(1)
                .limit(streams)
                .filter(stream -> hasSchedule(stream, client))
                .map(stream -> "warning: the SCHEDULE of '" + Words.text(stream)
                        + "' ends with the stream, and later messages will not move until you set it again; to cancel messages"
                        + " and keep the setting, use xtrim")
                .toList();
    }

    /** An error, such as for a missing stream or right, must not keep the command from running. */
    private static boolean hasSchedule(final byte[] stream, final QuorumLogClient client) {
        return client.command(ascii("XINFO"), ascii("CONFIG"), stream) instanceof Reply.Array settings
                && StreamReplies.optional(StreamReplies.array(settings, 0), "schedule-field") != null;
    }

    private static byte[] ascii(final String word) {
        return word.getBytes(StandardCharsets.US_ASCII);
    }
}
