package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.ReadOptions;
import org.jspecify.annotations.Nullable;

/** The options of XREAD and XREADGROUP, and where their names and IDs are in the request. */
final class ReadArguments {
    /** A reply is planned in one step, with a snapshot of each stream. */
    private static final int MAX_STREAMS = 1024;

    private static final long NOT_BLOCKING = -1;

    /** Not positive if there is no limit. */
    long count;

    boolean isNoAck;

    /** The position of the group's name, which the consumer's follows; 0 if there is none. */
    int group;

    /** The position of the first stream's name. The IDs follow all names. */
    int firstKey;

    int streams;

    private long blockMs = NOT_BLOCKING;

    /** Returns the error, or null. */
    @Nullable
    String parse(final Request request) {
        final boolean hasGroup = request.command() == Command.XREADGROUP;
        for (int at = 1; at < request.argumentCount(); at++) {
            if (Keyword.STREAMS.hasValueAt(request, at)) {
                firstKey = at + 1;
                streams = (request.argumentCount() - firstKey) / 2;
                if (firstKey + 2 * streams != request.argumentCount()) {
                    return "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.";
                }
                if (streams > MAX_STREAMS) {
                    return "ERR " + request.command() + " takes at most " + MAX_STREAMS + " streams, not " + streams;
                }
                return hasGroup && group == 0 ? "ERR Missing GROUP option for XREADGROUP" : null;
            } else if (Keyword.BLOCK.hasValueAt(request, at)) {
                blockMs = Arguments.integer(request, ++at);
                if (blockMs < 0) {
                    return blockMs == Arguments.NOT_AN_INTEGER
                            ? "ERR timeout is not an integer or out of range"
                            : "ERR timeout is negative";
                }
            } else if (Keyword.COUNT.hasValueAt(request, at)) {
                count = Arguments.integer(request, ++at);
                if (count == Arguments.NOT_AN_INTEGER) {
                    return Arguments.INVALID_INTEGER;
                }
            } else if (Keyword.NOACK.isAt(request, at)) {
                if (!hasGroup) {
                    return "ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.";
                }
                isNoAck = true;
            } else if (Keyword.GROUP.hasValueAt(request, at) && at + 2 < request.argumentCount()) {
                if (!hasGroup) {
                    return "ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.";
                }
                group = at + 1;
                at += 2;
            } else {
                break;
            }
        }
        return Arguments.SYNTAX_ERROR;
    }

    /** When the request stops waiting for a message. */
    long untilNs(final long arrivedNs) {
        return blockMs == NOT_BLOCKING ? arrivedNs : ReadOptions.blocksUntilNs(arrivedNs, blockMs);
    }
}
