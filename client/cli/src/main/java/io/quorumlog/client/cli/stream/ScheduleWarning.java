package io.quorumlog.client.cli.stream;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.StreamSettings;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Warns of a command that ends a SCHEDULE together with its stream, because later messages are then accepted and never move. It also warns if JOBS ends. */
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
                .flatMap(stream -> warning(stream, StreamSettings.of(client, stream)).stream())
                .toList();
    }

    private static Optional<String> warning(final byte[] stream, final StreamSettings settings) {
        if (settings.jobs() != null) {
            return Optional.of("warning: the tracking of jobs ends with the stream '" + escaped(stream)
                    + "'; unless you delete '" + escaped(settings.jobs().outcomes())
                    + "' too, their fields and results stay there until they expire");
        }
        if (settings.scheduleField() == null) {
            return Optional.empty();
        }
        return Optional.of("warning: the SCHEDULE of '" + Words.text(stream)
                + "' ends with the stream, and later messages will not move until you set it again; to cancel messages"
                + " and keep the setting, use xtrim");
    }
}
