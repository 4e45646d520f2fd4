package io.quorumlog.client;

import io.quorumlog.client.internal.Deadlines;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Finds how long a command may block, which is added to the time that its call has. */
@NullMarked
final class BlockTime {
    private BlockTime() {}

    /** Returns 0 if the command does not block, and {@link Deadlines#NEVER_NS} for {@code BLOCK 0}. */
    static long ns(final byte[][] arguments) {
        if (!word(arguments, 0).matches("XREAD|XREADGROUP|READ|EVENTS")) {
            return 0;
        }
        long blockNs = 0;
        for (int i = 1; i < arguments.length && !word(arguments, i).equals("STREAMS"); i++) {
            if (word(arguments, i).equals("GROUP")) {
                i += 2; // A group or a consumer may have the name of an option.
            } else if (word(arguments, i).equals("BLOCK")
                    && word(arguments, i + 1).matches("[0-9]{1,19}")) {
                final long ms = new BigInteger(word(arguments, i + 1))
                        .min(BigInteger.valueOf(Long.MAX_VALUE))
                        .longValue();
                blockNs = ms == 0 ? Deadlines.NEVER_NS : Deadlines.ns(Duration.ofMillis(ms));
            }
        }
        return blockNs;
    }

    private static String word(final byte[][] arguments, final int position) {
        return position < arguments.length
                ? new String(arguments[position], StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT)
                : "";
    }
}
