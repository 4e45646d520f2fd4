package io.quorumlog.client.cli.stream;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.StreamSettings;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Warns of a command that ends the setting JOBS together with its stream. */
@NullMarked
final class TrackingWarning {
    /** Each takes a request. */
    private static final int MAX_STREAMS = 20;

    private TrackingWarning() {}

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
        if (settings.jobs() == null) {
            return Optional.empty();
        }
        return Optional.of("warning: the tracking of jobs ends with the stream '" + escaped(stream)
                + "'; unless you delete '" + escaped(settings.jobs().outcomes())
                + "' too, their fields and results stay there until they expire");
    }
}
