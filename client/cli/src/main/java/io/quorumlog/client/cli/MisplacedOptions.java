package io.quorumlog.client.cli;

import io.quorumlog.client.cli.session.Options;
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

/**
 * Refuses a command for the nodes in which an option would become the name of a stream or of a field. Picocli can't do
 * that, because the same word may be a value at another position.
 */
@NullMarked
final class MisplacedOptions {
    /** The list is fixed, so that a command's new option never makes xadd refuse a field that a script uses. */
    private static final String REFUSED_FIELDS =
            "--(since|last|state|skip-trimmed|all-groups|to|group|no-wait|full|stale"
                    + "|verify|match|prefix|finish|trust-source|skip-existing|tracked|yes)";

    private MisplacedOptions() {}

    /**
     * Checks the words as they were typed, so that {@code --escaped} can still write any name.
     *
     * @throws CommandFailure with the exit status 2.
     */
    static void check(final List<byte[]> words) {
        if (words.stream().noneMatch(Words::looksLikeOption)) {
            return;
        }
        final List<Integer> keywords = Keywords.positions(words);
        for (final int position : streams(words, keywords)) {
            if (position < words.size() && Words.looksLikeOption(words.get(position))) {
                throw Options.refusal(words, position, "stream");
            }
        }
        if (Words.command(words).equals(StreamWrites.XADD) && !keywords.isEmpty()) {
            final int id = keywords.get(keywords.size() - 1);
            for (int position = id; position < words.size(); position += position == id ? 1 : 2) {
                final String field = Words.text(words.get(position));
                if (Options.isOption(field) || field.matches(REFUSED_FIELDS)) {
                    throw Options.refusal(words, position, "field");
                }
            }
        }
    }

    private static List<Integer> streams(final List<byte[]> words, final List<Integer> keywords) {
        final String name = Words.command(words);
        final Command known = StreamDispatch.onNodes(name);
        final List<Integer> positions = new ArrayList<>();
        switch (known == null ? StreamNames.NONE : known.streamNames()) {
            case FIRST -> positions.add(1);
            case AFTER_SUBCOMMAND -> positions.add(2);
            case ALL -> IntStream.range(1, words.size()).forEach(positions::add);
            case NONE, ANY_STREAM, AFTER_STREAMS -> {}
        }
        for (final int position : name.equals(StreamWrites.XADD) ? List.<Integer>of() : keywords) {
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
