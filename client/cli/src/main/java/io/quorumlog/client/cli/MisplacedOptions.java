package io.quorumlog.client.cli;

import io.quorumlog.client.cli.session.NamedOptions;
import io.quorumlog.client.cli.stream.StreamDispatch;
import io.quorumlog.client.cli.stream.StreamWrites;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.StreamNames;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Refuses a command in which an option would become the name of a stream or of a field. */
@NullMarked
final class MisplacedOptions {
    private MisplacedOptions() {}

    /**
     * Checks the words as they were typed, so that {@code --escaped} can still write any name.
     *
     * @throws CommandFailure with the exit status 2.
     */
    static void check(final List<byte[]> words) {
        if (words.stream().noneMatch(NamedOptions::looksLikeOption)) {
            return;
        }
        final List<Integer> keywords = Keywords.positions(words);
        for (final int position : streams(words, keywords)) {
            if (position < words.size() && NamedOptions.looksLikeOption(words.get(position))) {
                throw NamedOptions.refusal(words, position, "stream");
            }
        }
        if (Words.command(words).equals(StreamWrites.XADD) && !keywords.isEmpty()) {
            final int id = keywords.get(keywords.size() - 1);
            for (int position = id; position < words.size(); position += position == id ? 1 : 2) {
                if (NamedOptions.looksLikeOption(words.get(position))
                        && CliCommands.isOption(Words.text(words.get(position)))) {
                    throw NamedOptions.refusal(words, position, "field");
                }
            }
        }
    }

    private static List<Integer> streams(final List<byte[]> words, final List<Integer> keywords) {
        final CliCommand row = CliCommands.of(Words.command(words));
        if (row.name().matches("requeue|queue")) {
            return List.of(); // They use NamedOptions.
        }
        if (row.isQuotedAsStreams()) {
            // These commands of the client know their own options, which some take in the place of the stream.
            final boolean isOwn = row.options().contains(Keywords.at(words, 1));
            return List.of(isOwn && words.size() == 2 ? 2 : 1);
        }
        final Command known = StreamDispatch.onNodes(row.name());
        final List<Integer> positions = new ArrayList<>();
        switch (known == null ? StreamNames.NONE : known.streamNames()) {
            case FIRST -> positions.add(1);
            case AFTER_SUBCOMMAND -> positions.add(2);
            case ALL -> IntStream.range(1, words.size()).forEach(positions::add);
            case NONE, ANY_STREAM, AFTER_STREAMS -> {}
        }
        for (final int position : row.name().equals(StreamWrites.XADD) ? List.<Integer>of() : keywords) {
            switch (Keywords.at(words, position)) {
                case "deadletter" -> positions.add(position + 1);
                case "schedule" -> positions.add(position + 2);
                case "jobs" -> positions.addAll(List.of(position + 2, position + 3));
                case "streams" -> IntStream.range(position + 1, words.size()).forEach(positions::add);
                default -> {}
            }
        }
        return List.copyOf(positions);
    }
}
