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
 * Makes Chronicle roll when we decide. A file's number is Chronicle's cycle, and the clock that we show to Chronicle
 * says which cycle it is. Chronicle makes file names from dates only, so in the names a cycle is a second, counted from
 * the beginning of 1970. The {@code R} distinguishes our pattern from those that Chronicle knows.
 *
 * <p>Public for those who read a copy of the files with Chronicle Queue itself: {@code docs/develop/chronicle-queue.md} shows
 * how. Chronicle can't guess the cycle.
 */
public final class FileCycle implements RollCycle {
    /** The only one. */
    public static final FileCycle INSTANCE = new FileCycle();

    /** Number of a log's first file. */
    public static final int FIRST = 1;

    public static final String SUFFIX = ".cq4";

    /** What names end with that only unfinished work has left. */
    public static final String DISCARDED = ".discard";

    static final int CYCLE_MILLIS = 1000;

    /** Chronicle's index tables: with these, one table is enough for a whole file, and it stands before all records. */
    static final int INDEX_COUNT = 2048;

    static final int INDEX_SPACING = 2048;

    private static final String PATTERN = "yyyyMMdd-HHmmss'R'";
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern(PATTERN, Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern FILE_NAME = Pattern.compile("[0-9]{8}-[0-9]{6}R\\.cq4");
    private static final RollCycleArithmetic ARITHMETIC = RollCycleArithmetic.of(INDEX_COUNT, INDEX_SPACING);

    private FileCycle() {}

    /** Name of the file with a number. */
    public static String fileName(final int file) {
        return NAME.format(Instant.ofEpochSecond(file)) + SUFFIX;
    }

    /** Name under which Chronicle finds a file that was prepared for a number. */
    static String preparedName(final int file) {
        return NAME.format(Instant.ofEpochSecond(file)) + ".precreated";
    }

    /** Name of a file with a number, once it is to be deleted. Chronicle passes over it, and a start deletes it. */
    static String discardedName(final int file) {
        return fileName(file) + DISCARDED;
    }

    /**
     * Whether a name is exactly that of a file with some number. A date that does not exist may be taken for another
     * day, and is no such name.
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

    /** Number of the file with a name. */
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
