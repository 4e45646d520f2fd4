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
    /** The number of words, and the index. ERASE TRIM and TRIM with KEEP have three words. */
    private static final Pattern TRIM =
            Pattern.compile("\\*(\\d)\r\n(?:\\$5\r\nERASE\r\n)?\\$4\r\nTRIM\r\n\\$\\d+\r\n(\\d+)\r\n");

    private static final int MOST_TRIM_BYTES = 50;

    /** The highest index of any TRIM so far that deletes plain entries. */
    private long commandedBefore;
    /** The same for the commands that keep them. */
    private long keptBefore;

    /** Any client sends a request. */
    void onRequest(final byte[] request) {
        final Matcher trim =
                TRIM.matcher(new String(request, 0, Math.min(request.length, MOST_TRIM_BYTES), ISO_8859_1));
        if (!trim.lookingAt()) {
            return;
        }
        final long index = Long.parseLong(trim.group(2));
        if (trim.group(1).equals("2")) {
            commandedBefore = Math.max(commandedBefore, index);
        } else {
            keptBefore = Math.max(keptBefore, index);
        }
    }

    /** Whether a command has asked to trim past this entry, and to keep it. */
    boolean isCarryingRequested(final long index) {
        return index < keptBefore;
    }

    /** A leader writes a trim that retention has not caused, and that deletes the plain entries up to an index. */
    void onDeleted(final int leader, final long lastIndex) {
        if (lastIndex >= commandedBefore) {
            throw new BrokenInvariant(
                    "PlainEntriesAreKept", "member " + leader + " trims the plain entry " + lastIndex + " unasked");
        }
    }
}
