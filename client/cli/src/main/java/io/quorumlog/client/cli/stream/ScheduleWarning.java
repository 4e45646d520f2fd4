package io.quorumlog.client.cli.stream;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.StreamSettings;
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
                .filter(stream -> StreamSettings.of(client, stream).scheduleField() != null)
                .map(stream -> "warning: the SCHEDULE of '" + Words.text(stream)
                        + "' ends with the stream, and later messages will not move until you set it again; to cancel messages"
                        + " and keep the setting, use xtrim")
                .toList();
    }
}
