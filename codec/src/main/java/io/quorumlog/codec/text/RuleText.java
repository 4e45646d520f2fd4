package io.quorumlog.codec.text;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The text of a recurring message's rule, which need not be valid. Nodes and imports share it to tell which feature level a rule needs.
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

    /** Names a part that needs feature level 10, because version 0.7 can't read it. */
    public Optional<String> partOfLevel10() {
        if (mode != Mode.EVERY_RUN) {
            return Optional.of("the mode " + mode.word());
        }
        if (words.size() < 3 || !words.get(0).equalsIgnoreCase("cron")) {
            return Optional.empty();
        }
        final List<String> fields = words.subList(1, words.size() - 1);
        if (fields.size() == 1 && fields.get(0).startsWith("@")) {
            return Optional.of(quote(fields.get(0)));
        }
        if (fields.size() == 6 && fields.get(0).equals("0")) {
            return Optional.of("the field for seconds");
        }
        if (fields.size() != 5) {
            return Optional.empty();
        }
        final String zone = words.get(words.size() - 1);
        if (zone.equalsIgnoreCase("UTC") && !zone.equals("UTC")) {
            return Optional.of("the spelling " + quote(zone));
        }
        return fields.contains("?") ? Optional.of(quote("?")) : Optional.empty();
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
