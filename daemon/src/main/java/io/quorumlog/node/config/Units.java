package io.quorumlog.node.config;

import io.quorumlog.codec.text.TimeText;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sizes and durations with units. A plain number is in bytes or milliseconds. */
enum Units {
    /** As in Kubernetes: {@code 10GB} and {@code 10G} are powers of 1000, {@code 10GiB} and {@code 10Gi} of 1024. */
    SIZE("a size such as 500MB or 10GiB"),
    DURATION("a duration such as 500ms, 12h or 7d");

    private static final Pattern SIZE_TEXT =
            Pattern.compile("(?i)([0-9]{1,19}(?:\\.[0-9]{1,9})?) ?(?:b|([kmgtp])(i?)b?) ?");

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
        if (this == SIZE) {
            return bytes(text);
        }
        final Duration duration = TimeText.duration(text);
        return duration == null ? WholeNumber.NONE : duration.toMillis();
    }

    private static long bytes(final String text) {
        final Matcher size = SIZE_TEXT.matcher(text);
        if (!size.matches()) {
            return WholeNumber.NONE;
        }
        BigDecimal bytes = new BigDecimal(size.group(1));
        if (size.group(2) != null) {
            final int power = "kmgtp".indexOf(size.group(2).toLowerCase(Locale.ROOT)) + 1;
            final BigDecimal base = BigDecimal.valueOf(size.group(3).isEmpty() ? 1000 : 1024);
            bytes = bytes.multiply(base.pow(power));
        }
        // A fraction that rounds down to 0 would turn the setting off.
        final boolean isInRange =
                bytes.toBigInteger().bitLength() < Long.SIZE && (bytes.longValue() > 0 || bytes.signum() == 0);
        return isInRange ? bytes.longValue() : WholeNumber.NONE;
    }
}
