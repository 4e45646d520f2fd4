package io.quorumlog.request;

import io.quorumlog.codec.server.Request;
import java.util.concurrent.TimeUnit;

/**
 * The arguments of {@code READ from [COUNT n] [BLOCK ms] [FRESH|STALE] [ALL]}, {@code TAIL from [FRESH|STALE] [ALL]} and
 * {@code EVENTS [from] [BLOCK ms]}. Options are case-insensitive and may come in any order, but each only once.
 */
public final class ReadOptions {
    private static final long DEFAULT_COUNT = 100;
    private static final long NOT_GIVEN = -1;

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
    private boolean isStale;
    private boolean isAll;
    private long from;
    private long count;
    private long blockMs;

    /** Parses READ or TAIL. */
    public void parse(final ArgumentCursor arguments) {
        count = NOT_GIVEN;
        blockMs = NOT_GIVEN;
        isFresh = false;
        isStale = false;
        isAll = false;
        parseStart(arguments);
        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.FRESH)) {
                arguments.require(!isFresh, "ERR FRESH is given twice");
                isFresh = true;
            } else if (arguments.accept(Keyword.STALE)) {
                arguments.require(!isStale, "ERR STALE is given twice");
                isStale = true;
            } else if (arguments.accept(Keyword.ALL)) {
                arguments.require(!isAll, "ERR ALL is given twice");
                isAll = true;
            } else if (arguments.accept(Keyword.COUNT)) {
                // COUNT 0 asks for nothing, and with BLOCK it would wait for nothing.
                count = value(arguments, "COUNT", count, 1);
            } else if (arguments.accept(Keyword.BLOCK)) {
                blockMs = value(arguments, "BLOCK", blockMs, 0);
            } else {
                unknown(arguments, "'read': expected COUNT n, BLOCK ms, FRESH, STALE or ALL");
            }
        }
        arguments.require(!isFresh || !isStale, "ERR syntax error: FRESH and STALE exclude each other; remove one");
    }

    private void parseStart(final ArgumentCursor arguments) {
        final Request request = arguments.request();
        if (arguments.accept('$')) {
            start = Start.END;
        } else if (arguments.startsWith('@')) {
            start = Start.TIME;
            from = request.argumentAsLong(arguments.skip(), 1);
            if (from == Request.NOT_A_NUMBER) {
                arguments.fail(
                        "ERR @ must be followed by milliseconds since the Unix epoch, not '" + request.echo(1) + "'");
            }
        } else {
            start = Start.INDEX;
            from = arguments.number("from", 0, Long.MAX_VALUE);
        }
    }

    public void parseEvents(final ArgumentCursor arguments) {
        final boolean hasFrom = arguments.hasNext() && !Keyword.BLOCK.isAt(arguments.request(), 1);
        from = hasFrom ? arguments.number("from", 0, Long.MAX_VALUE) : 0;
        blockMs = NOT_GIVEN;
        if (arguments.accept(Keyword.BLOCK, 2)) {
            arguments.skip();
        } else if (arguments.accept(Keyword.BLOCK)) {
            blockMs = value(arguments, "BLOCK", blockMs, 0);
        }
        if (arguments.hasNext()) {
            unknown(arguments, "'events': expected BLOCK ms");
        }
    }

    private static long value(final ArgumentCursor arguments, final String name, final long earlier, final int least) {
        if (arguments.hasNext() && earlier == NOT_GIVEN) {
            return arguments.number(name, least, Long.MAX_VALUE);
        }
        arguments.fail("ERR " + name + (arguments.hasNext() ? " is given twice" : " must be followed by a number"));
        return earlier;
    }

    private static void unknown(final ArgumentCursor arguments, final String expectation) {
        arguments.fail(
                "ERR unknown option '" + arguments.request().echo(arguments.position()) + "' for " + expectation);
    }

    /** The index or timestamp of the first entry to read, or the number of the first event. 0 means the oldest one. */
    public long from() {
        return from;
    }

    public Start start() {
        return start;
    }

    /** Whether the leader must confirm even a full page. */
    public boolean isFresh() {
        return isFresh;
    }

    /** Whether the client accepts this node's end of the log without a confirmation. */
    public boolean isStale() {
        return isStale;
    }

    /** Whether the messages of streams are wanted too. */
    public boolean isAll() {
        return isAll;
    }

    /** The maximum number of entries to read; at least 1. */
    public long count() {
        return count == NOT_GIVEN ? DEFAULT_COUNT : count;
    }

    /** Whether the request waits for its first entry or event. */
    public boolean blocks() {
        return blockMs != NOT_GIVEN;
    }

    /** Whether the request has {@code BLOCK 0}. */
    public boolean blocksForever() {
        return blockMs == 0;
    }

    /** When a request that arrived at {@code arrivedNs} stops blocking; {@link Long#MAX_VALUE} for never. */
    public long blocksUntilNs(final long arrivedNs) {
        return blocksUntilNs(arrivedNs, blockMs);
    }

    /** When a timeout that starts at {@code arrivedNs} ends. A timeout of 0 never ends. */
    public static long blocksUntilNs(final long arrivedNs, final long blockMs) {
        final long mostMs = TimeUnit.NANOSECONDS.toMillis(Long.MAX_VALUE - Math.max(0, arrivedNs)) - 1;
        return blockMs == 0 || blockMs > mostMs ? Long.MAX_VALUE : arrivedNs + TimeUnit.MILLISECONDS.toNanos(blockMs);
    }
}
