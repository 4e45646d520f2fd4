package io.quorumlog.stream.queue;

import static io.quorumlog.codec.text.RuleText.quote;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;

/** Reduces the forms of other cron programs to five fields and a zone. It refuses those that programs read in different ways. */
final class CronForms {
    private CronForms() {}

    static ZoneId zone(final String word) {
        try {
            return ZoneId.of(word.equalsIgnoreCase("UTC") ? "UTC" : word);
        } catch (final DateTimeException e) {
            throw new IllegalArgumentException(
                    "needs a time zone that the leader knows, such as UTC, after its fields, but has " + quote(word),
                    e);
        }
    }

    static List<String> fiveFields(final List<String> fields) {
        if (!fields.isEmpty() && fields.get(0).startsWith("@")) {
            return List.of(expand(String.join(" ", fields)).split(" ", -1));
        }
        return switch (fields.size()) {
            case 5 -> fields;
            case 6 -> hasYear(fields) ? withoutYear(fields) : withoutSeconds(fields);
            case 7 -> withoutSeconds(withoutYear(fields));
            default ->
                throw new IllegalArgumentException("needs five fields before its time zone, but has " + fields.size());
        };
    }

    private static String expand(final String macro) {
        return switch (macro.toLowerCase(Locale.ROOT)) {
            case "@yearly", "@annually" -> "0 0 1 1 *";
            case "@monthly" -> "0 0 1 * *";
            case "@weekly" -> "0 0 * * SUN";
            case "@daily", "@midnight" -> "0 0 * * *";
            case "@hourly" -> "0 * * * *";
            default ->
                throw new IllegalArgumentException(
                        "has " + quote(macro)
                                + ", but only @yearly, @annually, @monthly, @weekly, @daily, @midnight and @hourly are supported");
        };
    }

    /** The six fields of Amazon EventBridge start with the minute, and always have ? for one kind of day. */
    private static boolean hasYear(final List<String> fields) {
        return fields.size() == 7
                || (fields.size() == 6
                        && (fields.get(2).equals("?") || fields.get(4).equals("?")));
    }

    private static List<String> withoutYear(final List<String> fields) {
        if (!fields.getLast().equals("*")) {
            throw new IllegalArgumentException("has " + quote(fields.getLast())
                    + " for the year, where only * is supported; to run a job once, give it a time");
        }
        return fields.subList(0, fields.size() - 1);
    }

    private static List<String> withoutSeconds(final List<String> fields) {
        if (!fields.get(0).equals("0")) {
            throw new IllegalArgumentException("has " + quote(fields.get(0))
                    + " for the second, where only 0 is supported; for a shorter period, use every");
        }
        return fields.subList(1, fields.size());
    }
}
