package io.quorumlog.client.cli.session;

import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The options of a command that may stand anywhere among its other arguments. */
@NullMarked
public final class NamedOptions {
    private final Map<String, byte[]> values = new HashMap<>();
    private final List<byte[]> others = new ArrayList<>();

    /**
     * @param words the command and its arguments
     * @param flags the options without a value
     * @param valued the options that are followed by a value
     */
    public NamedOptions(final List<byte[]> words, final Set<String> flags, final Set<String> valued) {
        for (int position = 1; position < words.size(); position++) {
            final String word = Words.text(words.get(position));
            if (valued.contains(word)) {
                position++;
                if (position == words.size() || looksLikeOption(words.get(position)) || values.containsKey(word)) {
                    throw new CommandFailure("nothing was sent: " + word + " needs one value", Options.WRONG);
                }
                values.put(word, words.get(position));
            } else if (flags.contains(word)) {
                values.put(word, words.get(position));
            } else if (looksLikeOption(words.get(position))) {
                throw refusal(words, position, "stream");
            } else {
                others.add(words.get(position));
            }
        }
    }

    /** The arguments that are no options. */
    public List<byte[]> others() {
        return others;
    }

    public boolean has(final String option) {
        return values.containsKey(option);
    }

    public Optional<byte[]> value(final String option) {
        return Optional.ofNullable(values.get(option));
    }

    /** Whether it starts with two dashes, or asks for help. */
    public static boolean looksLikeOption(final byte[] word) {
        return word.length >= 2 && word[0] == '-' && (word[1] == '-' || (word[1] == 'h' && word.length == 2));
    }

    public static CommandFailure refusal(final List<byte[]> words, final int position, final String what) {
        final String word = ReplyPrinter.escaped(words.get(position));
        final String advice = Options.isOption(word)
                ? "put " + word + " before " + Words.command(words)
                : Words.command(words) + " takes no option " + word + " there";
        return new CommandFailure(
                "nothing was sent: " + advice + "; if it is the name of a " + what + ", use --escaped and write \\x2d"
                        + word.substring(1),
                Options.WRONG);
    }
}
