package io.quorumlog.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.sim.invariant.BrokenInvariant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Only a TRIM without KEEP or retention deletes plain entries. Compaction, erasure and clean-up never do. {@link RetentionNeedsConsent}
 * judges the trims of retention.
 */
@NullMarked
final class PlainTrimRule {
    private static final Pattern TRIM = Pattern.compile("\\*2\r\n\\$4\r\nTRIM\r\n\\$\\d+\r\n(\\d+)\r\n");
    private static final int MOST_TRIM_BYTES = 50;

    /** The highest index of any such TRIM so far. */
    private long commandedBefore;

    /** Any client sends a request. */
    void onRequest(final byte[] request) {
        if (request.length <= MOST_TRIM_BYTES) {
            final Matcher trim = TRIM.matcher(new String(request, ISO_8859_1));
            if (trim.matches()) {
                commandedBefore = Math.max(commandedBefore, Long.parseLong(trim.group(1)));
            }
        }
    }

    /** A leader writes a trim that retention has not caused, and that deletes the plain entries up to an index. */
    void onDeleted(final int leader, final long lastIndex) {
        if (lastIndex >= commandedBefore) {
            throw new BrokenInvariant(
                    "PlainEntriesAreKept", "member " + leader + " trims the plain entry " + lastIndex + " unasked");
        }
    }
}
