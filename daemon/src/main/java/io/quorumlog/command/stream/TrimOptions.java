package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.ArgumentCursor;
import io.quorumlog.command.Keyword;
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

    void reset() {
        strategy = null;
        isApproximate = false;
        limit = -1;
    }

    /** Parses the next option if it is one of these. */
    boolean accept(final ArgumentCursor arguments) {
        if (arguments.accept(Keyword.LIMIT, 1)) {
            limit = arguments.atLeast(0, "ERR The LIMIT argument must be >= 0.");
            return true;
        }
        final boolean isMaxLength = arguments.accept(Keyword.MAXLEN, 1);
        if (!isMaxLength && !arguments.accept(Keyword.MINID, 1)) {
            return false;
        }
        isApproximate = arguments.remaining() > 1 && !arguments.accept('=') && arguments.accept('~');
        arguments.require(
                strategy == null, "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
        if (isMaxLength) {
            maxLength = arguments.atLeast(0, "ERR The MAXLEN argument must be >= 0.");
        } else {
            minId.set(arguments.id());
        }
        strategy = isMaxLength ? Keyword.MAXLEN : Keyword.MINID;
        return true;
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

    /** Reads what {@link #excess} needs. Returns false if that must wait for the next iteration. */
    boolean prefetch(final Request request, final Streams streams) {
        if (strategy != Keyword.MINID) {
            return true;
        }
        final boolean mayRead = streams.work().mayRead();
        if (mayRead && Lookups.select(request, 1, streams)) {
            excess(streams);
        }
        return mayRead;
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
