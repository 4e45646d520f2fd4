package io.quorumlog.codec.command;

import java.util.List;
import java.util.stream.IntStream;

/** Which arguments of a command are names of streams. */
public enum StreamNames {
    /** It has nothing to do with streams. */
    NONE,
    /** It names none, but may show or delete any. */
    ANY_STREAM,
    FIRST,
    ALL,
    /** The one after the subcommand, and the target of {@code XGROUP POLICY ... DEADLETTER}. */
    AFTER_SUBCOMMAND,
    /** The first half of what follows the keyword {@code STREAMS}. */
    AFTER_STREAMS;

    private static final int FIRST_POLICY_OPTION = 4;

    /** The positions of the names in a request, where the command's name is 0. The words must be in upper case. */
    public IntStream positions(final List<String> words) {
        return switch (this) {
            case NONE, ANY_STREAM -> IntStream.empty();
            case FIRST -> IntStream.range(1, Math.min(2, words.size()));
            case ALL -> IntStream.range(1, words.size());
            case AFTER_SUBCOMMAND ->
                IntStream.concat(IntStream.range(2, Math.min(3, words.size())), deadLetterTargets(words));
            case AFTER_STREAMS -> afterStreams(words);
        };
    }

    /** Each option of a policy has one value. */
    private static IntStream deadLetterTargets(final List<String> words) {
        return IntStream.iterate(FIRST_POLICY_OPTION + 1, at -> at < words.size(), at -> at + 2)
                .filter(at -> words.get(1).equals("POLICY") && words.get(at - 1).equals("DEADLETTER"));
    }

    /** A group or a consumer may be called STREAMS too, so the values of the options are skipped. */
    private static IntStream afterStreams(final List<String> words) {
        int at = 1;
        while (at < words.size() && !words.get(at).equals("STREAMS")) {
            at += switch (words.get(at)) {
                case "GROUP" -> 3;
                case "NOACK" -> 1;
                default -> 2;
            };
        }
        return IntStream.range(at + 1, at + 1 + (words.size() - at - 1) / 2);
    }
}
