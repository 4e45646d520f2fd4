package io.quorumlog.codec.text;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * The text of a recurring message's rule, which need not be valid.
 *
 * @param words all except the mode
 */
@NullMarked
public record RuleText(String text, List<String> words, Mode mode) {
    private static final int MAX_QUOTED_LENGTH = 80;

    /** Whether a run is added while the previous one is still in the target. */
    public enum Mode {
        EVERY_RUN,
        SKIP_IF_WAITING,
        SKIP_IF_UNFINISHED;

        private String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** Whether a text is meant as a rule, although it may be invalid. */
    public static boolean isMeant(final String text) {
        return text.regionMatches(true, 0, "cron", 0, 4) || text.regionMatches(true, 0, "every", 0, 5);
    }

    public static RuleText of(final String text) {
        final List<String> words = List.of(text.split("\\s+", -1));
        final int last = words.size() - 1;
        for (final Mode mode : List.of(Mode.SKIP_IF_WAITING, Mode.SKIP_IF_UNFINISHED)) {
            if (last > 0 && words.get(last).equalsIgnoreCase(mode.word())) {
                return new RuleText(text, words.subList(0, last), mode);
            }
        }
        return new RuleText(text, words, Mode.EVERY_RUN);
    }

    public String quoted() {
        return quote(text);
    }

    /** Makes a part of a rule short and printable, for an error or a log line. */
    public static String quote(final String part) {
        final String start = part.length() > MAX_QUOTED_LENGTH ? part.substring(0, MAX_QUOTED_LENGTH) + "..." : part;
        return "'" + start.replaceAll("\\s+", " ").replaceAll("\\P{Print}", "?") + "'";
    }
}
