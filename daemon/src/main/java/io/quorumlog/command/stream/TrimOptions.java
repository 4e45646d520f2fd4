package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import org.jspecify.annotations.Nullable;

/** The options {@code MAXLEN|MINID [=|~] threshold [LIMIT n]} of XADD and XTRIM. Trimming is always exact and complete. */
final class TrimOptions {
    private final StreamId minId = new StreamId();
    private @Nullable Keyword strategy;
    private long maxLength;
    private boolean isApproximate;
    private long limit;
    private @Nullable String error;

    void reset() {
        strategy = null;
        isApproximate = false;
        limit = -1;
        error = null;
    }

    /** Parses the option at a position. Returns how many arguments it has, or 0 if it is none of these. */
    int parse(final Request request, final int at) {
        if (Keyword.LIMIT.hasValueAt(request, at)) {
            limit = notNegative(request, at + 1, "ERR The LIMIT argument must be >= 0.");
            return 2;
        }
        final boolean isMaxLength = Keyword.MAXLEN.hasValueAt(request, at);
        if (!isMaxLength && !Keyword.MINID.hasValueAt(request, at)) {
            return 0;
        }
        final boolean hasRoom = at + 2 < request.argumentCount();
        isApproximate = hasRoom && Arguments.is(request, at + 1, '~');
        final int value = isApproximate || (hasRoom && Arguments.is(request, at + 1, '=')) ? at + 2 : at + 1;
        if (strategy != null) {
            error = "ERR syntax error, MAXLEN and MINID options at the same time are not compatible";
        } else if (isMaxLength) {
            maxLength = notNegative(request, value, "ERR The MAXLEN argument must be >= 0.");
        } else if (!Arguments.id(request, value, minId)) {
            error = Arguments.INVALID_ID;
        }
        strategy = isMaxLength ? Keyword.MAXLEN : Keyword.MINID;
        return value + 1 - at;
    }

    private long notNegative(final Request request, final int argument, final String ifNegative) {
        final long value = Arguments.integer(request, argument);
        if (value < 0) {
            error = value == Arguments.NOT_AN_INTEGER ? Arguments.INVALID_INTEGER : ifNegative;
        }
        return value;
    }

    /** What was wrong with the last option; null if nothing was. */
    @Nullable
    String error() {
        return error;
    }

    /** What is wrong with the combination of all options; null if nothing is. */
    @Nullable
    String combinationError(final boolean isRequired) {
        if (strategy == null && limit > 0) {
            return "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy";
        }
        if (strategy == null && isRequired) {
            return "ERR syntax error, XTRIM must be called with a trimming strategy";
        }
        return limit >= 0 && !isApproximate
                ? "ERR syntax error, LIMIT cannot be used without the special ~ option"
                : null;
    }

    /** Whether {@link #excess} must wait for the next iteration, because it may read the disk. */
    boolean mustWait(final Streams streams) {
        return strategy == Keyword.MINID && !streams.work().mayRead();
    }

    /** How many of the selected stream's oldest messages must be removed. */
    long excess(final Streams streams) {
        if (strategy == Keyword.MINID) {
            final StreamTree tree = streams.tree();
            return tree.rankFrom(minId) - tree.first();
        }
        return strategy == null ? 0 : Math.max(0, streams.row().length() - maxLength);
    }
}
