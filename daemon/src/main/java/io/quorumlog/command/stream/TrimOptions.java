package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import org.jspecify.annotations.Nullable;

/** The options {@code MAXLEN|MINID [=|~] threshold [LIMIT n] [KEEPREF|DELREF|ACKED]} of XADD and XTRIM. Trimming is exact, up to the limit. */
final class TrimOptions {
    private final StreamId minId = new StreamId();
    private @Nullable Keyword strategy;
    private long maxLength;
    private boolean isApproximate;
    private long limit;

    /** How many further messages LIMIT lets it remove. */
    private long allowed;

    private long belowMinId;
    private Removal.@Nullable Mode mode;

    /** The next step, if the trim depends on groups. */
    @Nullable
    Removal removal;

    /** Whether that is the last one. */
    boolean isComplete;

    private final StreamId examined = new StreamId();

    void reset() {
        strategy = null;
        isApproximate = false;
        limit = -1;
        belowMinId = 0;
        mode = null;
        removal = null;
    }

    static Removal.@Nullable Mode acceptMode(final ArgumentCursor arguments) {
        return arguments.accept(Keyword.KEEPREF)
                ? Removal.Mode.KEEPREF
                : arguments.accept(Keyword.DELREF)
                        ? Removal.Mode.DELREF
                        : arguments.accept(Keyword.ACKED) ? Removal.Mode.ACKED : null;
    }

    /** Parses the next option if it is one of these. */
    boolean accept(final ArgumentCursor arguments) {
        if (mode == null) {
            mode = acceptMode(arguments);
            if (mode != null) {
                return true;
            }
        }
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

    boolean isGiven() {
        return strategy != null;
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
    boolean prefetch(final Request request, final Call call) {
        allowed = limit > 0 ? limit - call.parts().total() : Long.MAX_VALUE;
        if (strategy == null || (strategy == Keyword.MAXLEN && (mode == null || mode == Removal.Mode.KEEPREF))) {
            return true;
        }
        final Streams streams = call.streams();
        final boolean mayRead = streams.work().mayRead();
        if (mayRead && Lookups.select(request, 1, streams)) {
            belowMinId = strategy == Keyword.MINID ? streams.tree().rankFrom(minId) - streams.row().trimmed : 0;
            if (mode != null && mode != Removal.Mode.KEEPREF) {
                removal = new Removal(streams, mode);
                final long length = streams.row().length();
                examined.set(call.parts().lastId());
                isComplete = strategy == Keyword.MINID
                        ? removal.trim(Math.min(allowed, belowMinId), streams.row().trimmed + belowMinId, examined)
                        : removal.trim(
                                Math.min(allowed, length + (request.command() == Command.XADD ? 1 : 0) - maxLength),
                                streams.row().trimmed + length,
                                examined);
            }
        }
        return mayRead;
    }

    /** Adds the message that XADD is about to append to the last step, if it is beyond the threshold too. */
    void include(final StreamId id, final Removal step, final StreamRow stream) {
        if (step.messages() < allowed
                && (strategy == Keyword.MINID
                        ? id.compare(minId) < 0
                        : stream.length() - step.messages() >= maxLength)) {
            step.trimOne(stream.trimmed + stream.length(), id);
        }
    }

    /** Applies a step as a part of its own. */
    Result applyPart(final Removal step, final boolean isLast, final Call call, final Result result) {
        if (!step.isEmpty() && !step.apply()) {
            return result.changed(false);
        }
        call.parts().lastId().set(examined);
        return call.parts().end(step.messages(), isLast, result.changes(step.isEmpty() ? 0 : 1));
    }

    /** How many of the selected stream's oldest messages must be removed. */
    long excess(final Streams streams) {
        return Math.min(allowed, beyondThreshold(streams));
    }

    /** Whether anything will be beyond the threshold once a message with this ID is added. */
    boolean mayTrimAfter(final StreamId added, final Streams streams) {
        return strategy == Keyword.MINID
                ? belowMinId > 0 || added.compare(minId) < 0
                : strategy != null && streams.row().length() >= maxLength;
    }

    private long beyondThreshold(final Streams streams) {
        if (strategy == Keyword.MINID) {
            // XADD has added its message since the prefetch.
            return streams.row().lastId().compare(minId) < 0 ? streams.row().length() : belowMinId;
        }
        return strategy == null ? 0 : Math.max(0, streams.row().length() - maxLength);
    }
}
