package io.quorumlog.command;

import io.quorumlog.codec.server.Request;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a READ, {@code from [COUNT n] [BLOCK ms] [FRESH] [ALL]}, the options in any order and case, each once at most;
 * of a TAIL, {@code from [FRESH] [ALL]}; and of an EVENTS, {@code [from] [BLOCK ms]}.
 */
public final class ReadOptions {
    private static final long DEFAULT_COUNT = 100;
    private static final long NOT_GIVEN = -1;
    private static final byte[] COUNT = "COUNT".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] BLOCK = "BLOCK".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FRESH = "FRESH".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] ALL = "ALL".getBytes(StandardCharsets.US_ASCII);

    /** What {@link #from()} means. */
    public enum Start {
        INDEX,
        /** {@code @ms}: the first entry with at least this timestamp. */
        TIME,
        /** {@code $}: after the last committed entry. */
        END
    }

    private Start start = Start.INDEX;
    private boolean isFresh;
    private boolean isAll;
    private long from;
    private long count;
    private long blockMs;

    /** Returns the error, or null if the arguments are valid. */
    public @Nullable String parse(final Request request) {
        count = NOT_GIVEN;
        blockMs = NOT_GIVEN;
        isFresh = false;
        isAll = false;
        String refusal = parseStart(request);
        int word = 2;
        while (refusal == null && word < request.argumentCount()) {
            if (isFresh(request, word)) {
                refusal = isFresh ? "ERR FRESH is given twice" : null;
                isFresh = true;
                word++;
            } else if (isAll(request, word)) {
                refusal = isAll ? "ERR ALL is given twice" : null;
                isAll = true;
                word++;
            } else {
                refusal = parseOption(request, word);
                word += 2;
            }
        }
        return refusal;
    }

    public static boolean isFresh(final Request request, final int word) {
        return request.argumentEqualsIgnoreCase(word, FRESH);
    }

    public static boolean isAll(final Request request, final int word) {
        return request.argumentEqualsIgnoreCase(word, ALL);
    }

    private @Nullable String parseStart(final Request request) {
        final byte first = request.argumentLength(1) == 0 ? 0 : request.buffer().getByte(request.argumentOffset(1));
        if (first == '$' && request.argumentLength(1) == 1) {
            start = Start.END;
            return null;
        }
        start = first == '@' ? Start.TIME : Start.INDEX;
        from = request.argumentAsLong(1, start == Start.TIME ? 1 : 0);
        if (from != Request.NOT_A_NUMBER) {
            return null;
        }
        return start == Start.TIME
                ? "ERR @ must be followed by milliseconds since the Unix epoch, not '" + request.echo(1) + "'"
                : Errors.notInRange("from", request, 1, 0, Long.MAX_VALUE);
    }

    /** Returns the error, or null if the arguments are valid. */
    public @Nullable String parseEvents(final Request request) {
        final int count = request.argumentCount();
        final boolean isFromGiven = count > 1 && !request.argumentEqualsIgnoreCase(1, BLOCK);
        from = isFromGiven ? request.argumentAsLong(1) : 0;
        blockMs = NOT_GIVEN;
        if (from == Request.NOT_A_NUMBER) {
            return Errors.notInRange("from", request, 1, 0, Long.MAX_VALUE);
        }
        final int option = isFromGiven ? 2 : 1;
        if (option == count) {
            return null;
        }
        if (!request.argumentEqualsIgnoreCase(option, BLOCK) || option + 2 < count) {
            final int unknown = request.argumentEqualsIgnoreCase(option, BLOCK) ? option + 2 : option;
            return "ERR unknown option '" + request.echo(unknown) + "' for 'events': expected BLOCK ms";
        }
        return parseOption(request, option);
    }

    private @Nullable String parseOption(final Request request, final int word) {
        final boolean isCount = request.argumentEqualsIgnoreCase(word, COUNT);
        if (!isCount && !request.argumentEqualsIgnoreCase(word, BLOCK)) {
            return "ERR unknown option '" + request.echo(word) + "' for 'read': expected COUNT n, BLOCK ms or FRESH";
        }
        final String name = isCount ? "COUNT" : "BLOCK";
        if (word + 1 == request.argumentCount()) {
            return "ERR " + name + " must be followed by a number";
        }
        if ((isCount ? count : blockMs) != NOT_GIVEN) {
            return "ERR " + name + " is given twice";
        }
        // COUNT 0 asks for nothing, and with BLOCK it would wait for nothing.
        final int least = isCount ? 1 : 0;
        final long value = request.argumentAsLong(word + 1);
        if (value < least) {
            return Errors.notInRange(name, request, word + 1, least, Long.MAX_VALUE);
        }
        if (isCount) {
            count = value;
        } else {
            blockMs = value;
        }
        return null;
    }

    /** Index of the first entry, or number of the first event, that is wanted; 0: the first there is. */
    public long from() {
        return from;
    }

    public Start start() {
        return start;
    }

    /** Whether the read must be linearizable. */
    public boolean isFresh() {
        return isFresh;
    }

    /** Whether the messages of streams are wanted too. */
    public boolean isAll() {
        return isAll;
    }

    /** How many entries are wanted at most, from 1. */
    public long count() {
        return count == NOT_GIVEN ? DEFAULT_COUNT : count;
    }

    /** Whether the first one is to be waited for. */
    public boolean blocks() {
        return blockMs != NOT_GIVEN;
    }

    /** Until when a request blocks that came at {@code arrivedNs}; {@link Long#MAX_VALUE}: for ever. */
    public long blocksUntilNs(final long arrivedNs) {
        return blocksUntilNs(arrivedNs, blockMs);
    }

    /** The same for any timeout, where 0 means for ever. */
    public static long blocksUntilNs(final long arrivedNs, final long blockMs) {
        final long mostMs = TimeUnit.NANOSECONDS.toMillis(Long.MAX_VALUE - Math.max(0, arrivedNs)) - 1;
        return blockMs == 0 || blockMs > mostMs ? Long.MAX_VALUE : arrivedNs + TimeUnit.MILLISECONDS.toNanos(blockMs);
    }
}
