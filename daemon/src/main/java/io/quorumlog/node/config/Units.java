package io.quorumlog.node.config;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sizes and durations with units. A plain number is in bytes or milliseconds. */
enum Units {
    /** As in Kubernetes: {@code 10GB} and {@code 10G} are powers of 1000, {@code 10GiB} and {@code 10Gi} of 1024. */
    SIZE("a size such as 500MB or 10GiB"),
    /** Parts add up, as in {@code 1h30m}. */
    DURATION("a duration such as 500ms, 12h or 7d");

    private static final Pattern PART = Pattern.compile("\\G([0-9]{1,19}(?:\\.[0-9]{1,9})?) ?([A-Za-z]+) ?");
    private static final Pattern SIZE_UNIT = Pattern.compile("([kmgtp])(i?)b?");
    private static final Map<String, Long> MILLISECONDS = Map.of(
            "ms", 1L, "s", 1_000L, "m", 60_000L, "min", 60_000L, "h", 3_600_000L, "d", 86_400_000L, "w", 604_800_000L);

    private final String example;

    Units(final String example) {
        this.example = example;
    }

    /** An example value for error messages. */
    String example() {
        return example;
    }

    /** Returns bytes or milliseconds, or {@link WholeNumber#NONE}. */
    long parse(final String text) {
        final long plain = WholeNumber.parse(text);
        if (plain != WholeNumber.NONE) {
            return plain;
        }
        final Matcher part = PART.matcher(text);
        BigDecimal sum = BigDecimal.ZERO;
        int end = 0;
        while ((end == 0 || this == DURATION) && part.find()) {
            final long factor = factor(part.group(2));
            if (factor == 0) {
                return WholeNumber.NONE;
            }
            sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(factor)));
            end = part.end();
        }
        // A fraction that rounds down to 0 would turn the setting off.
        final boolean isInRange =
                sum.toBigInteger().bitLength() < Long.SIZE && (sum.longValue() > 0 || sum.signum() == 0);
        return end > 0 && end == text.length() && isInRange ? sum.longValue() : WholeNumber.NONE;
    }

    /** Returns the unit's multiplier, or 0 for an unknown unit. */
    private long factor(final String unit) {
        final String lower = unit.toLowerCase(Locale.ROOT);
        if (this == DURATION) {
            // "1M" may mean one month. Reading it as one minute would delete nearly the whole log.
            return unit.equals("M") ? 0 : MILLISECONDS.getOrDefault(lower, 0L);
        }
        final Matcher size = SIZE_UNIT.matcher(lower);
        if (!size.matches()) {
            return lower.equals("b") ? 1 : 0;
        }
        return BigDecimal.valueOf(size.group(2).isEmpty() ? 1000 : 1024)
                .pow("kmgtp".indexOf(size.group(1)) + 1)
                .longValue();
    }
}
