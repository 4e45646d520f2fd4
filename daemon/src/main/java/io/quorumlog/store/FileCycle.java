package io.quorumlog.store;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Pattern;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.queue.rollcycles.RollCycleArithmetic;

/**
 * Lets the store decide when Chronicle rolls. A file's number is its Chronicle cycle, and the store selects the cycle
 * through the clock that it gives Chronicle. Chronicle derives file names only from dates, so cycle N is named after
 * second N of the Unix epoch. The {@code R} distinguishes this pattern from Chronicle's built-in patterns.
 *
 * <p>This class is public for applications that read the files with Chronicle Queue, which cannot infer the
 * roll cycle. See {@code docs/internals/formats.md}.
 */
public final class FileCycle implements RollCycle {
    /** The singleton instance. */
    public static final FileCycle INSTANCE = new FileCycle();

    /** Number of a log's first file. */
    public static final int FIRST = 1;

    public static final String SUFFIX = ".cq4";

    /** Suffix of files that Chronicle or version 0.2 left after an interrupted operation. */
    public static final String DISCARDED = ".discard";

    static final int CYCLE_MILLIS = 1000;

    /** Size of Chronicle's index tables, chosen so that one table, placed before all records, covers a whole file. */
    static final int INDEX_COUNT = 2048;

    static final int INDEX_SPACING = 2048;

    private static final String PATTERN = "yyyyMMdd-HHmmss'R'";
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern(PATTERN, Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern FILE_NAME = Pattern.compile("[0-9]{8}-[0-9]{6}R\\.cq4");
    private static final RollCycleArithmetic ARITHMETIC = RollCycleArithmetic.of(INDEX_COUNT, INDEX_SPACING);

    private FileCycle() {}

    /** Returns the name of the file with this number. */
    public static String fileName(final int file) {
        return NAME.format(Instant.ofEpochSecond(file)) + SUFFIX;
    }

    /** The name under which Chronicle looks for a preallocated file. */
    static String preparedName(final int file) {
        return NAME.format(Instant.ofEpochSecond(file)) + ".precreated";
    }

    /**
     * Whether this is exactly the name of some log file. Rejects nonexistent dates, which the parser may resolve to
     * another day.
     */
    public static boolean isFileName(final String name) {
        if (!FILE_NAME.matcher(name).matches()) {
            return false;
        }
        try {
            final long number = epochSecond(name);
            return number >= FIRST
                    && number <= Integer.MAX_VALUE
                    && fileName((int) number).equals(name);
        } catch (final DateTimeException e) {
            return false;
        }
    }

    /** Returns the number of the file with this name. */
    public static int fileNumber(final String name) {
        return (int) epochSecond(name);
    }

    private static long epochSecond(final String name) {
        return Instant.from(NAME.parse(name.substring(0, name.length() - SUFFIX.length())))
                .getEpochSecond();
    }

    @Override
    public String format() {
        return PATTERN;
    }

    @Override
    public int lengthInMillis() {
        return CYCLE_MILLIS;
    }

    @Override
    public int defaultIndexCount() {
        return INDEX_COUNT;
    }

    @Override
    public int defaultIndexSpacing() {
        return INDEX_SPACING;
    }

    @Override
    public long toIndex(final int cycle, final long sequenceNumber) {
        return ARITHMETIC.toIndex(cycle, sequenceNumber);
    }

    @Override
    public long toSequenceNumber(final long index) {
        return ARITHMETIC.toSequenceNumber(index);
    }

    @Override
    public int toCycle(final long index) {
        return ARITHMETIC.toCycle(index);
    }

    @Override
    public long maxMessagesPerCycle() {
        return ARITHMETIC.maxMessagesPerCycle();
    }
}
