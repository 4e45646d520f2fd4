package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.stream.reply.WriteReply;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import org.jspecify.annotations.Nullable;

/** XTRIM and XSETID. */
public final class EditCommands {
    private EditCommands() {}

    public static Outcome xtrim(final Request request, final CommandContext context) {
        final TrimOptions options = context.state(TrimOptions.class, unused -> new TrimOptions());
        final String error = parseTrim(request, options);
        final Outcome refusal = error != null ? context.fail(error) : StreamChecks.write(request, context);
        if (refusal != null) {
            return refusal;
        }
        final Streams streams = context.log().streams();
        if (options.mustWait(streams)) {
            return context.retryIn(1);
        }
        final long excess = StreamChecks.select(request, 1, streams) ? options.excess(streams) : 0;
        if (excess == 0) {
            return WriteReply.unchanged(context);
        }
        if (!streams.writer().reserveChange()) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        streams.writer().trim(excess);
        return WriteReply.INTEGER.store(excess, context);
    }

    private static @Nullable String parseTrim(final Request request, final TrimOptions options) {
        options.reset();
        int at = 2;
        while (at < request.argumentCount()) {
            final int taken = options.parse(request, at);
            if (taken == 0 || options.error() != null) {
                return taken == 0 ? Arguments.SYNTAX_ERROR : options.error();
            }
            at += taken;
        }
        return options.combinationError(true);
    }

    public static Outcome xsetid(final Request request, final CommandContext context) {
        final NewIds ids = new NewIds();
        final String error = ids.parse(request);
        final Outcome refusal = error != null ? context.fail(error) : StreamChecks.write(request, context);
        if (refusal != null) {
            return refusal;
        }
        final Streams streams = context.log().streams();
        final String conflict =
                StreamChecks.select(request, 1, streams) ? ids.conflict(streams) : Arguments.NO_SUCH_KEY;
        if (conflict != null) {
            return WriteReply.refuse(conflict, context);
        }
        if (!streams.writer().reserveChange()) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        final StreamRow stream = streams.row();
        streams.writer()
                .setIds(
                        ids.last,
                        ids.maxDeleted.isZero() ? stream.maxDeletedId() : ids.maxDeleted,
                        ids.entriesAdded < 0 ? stream.entriesAdded() : ids.entriesAdded);
        return WriteReply.OK.store(0, context);
    }

    /** The arguments of XSETID. */
    private static final class NewIds {
        final StreamId last = new StreamId();
        final StreamId maxDeleted = new StreamId();
        long entriesAdded = -1;

        @Nullable
        String parse(final Request request) {
            if (!Arguments.id(request, 2, last)) {
                return Arguments.INVALID_ID;
            }
            for (int at = 3; at < request.argumentCount(); at += 2) {
                if (Keyword.ENTRIESADDED.hasValueAt(request, at)) {
                    entriesAdded = Arguments.integer(request, at + 1);
                    if (entriesAdded < 0) {
                        return entriesAdded == Arguments.NOT_AN_INTEGER
                                ? Arguments.INVALID_INTEGER
                                : "ERR entries_added must be positive";
                    }
                } else if (!Keyword.MAXDELETEDID.hasValueAt(request, at)) {
                    return Arguments.SYNTAX_ERROR;
                } else if (!Arguments.id(request, at + 1, maxDeleted)) {
                    return Arguments.INVALID_ID;
                } else if (last.compare(maxDeleted) < 0) {
                    return "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id";
                }
            }
            return null;
        }

        @Nullable
        String conflict(final Streams streams) {
            if (streams.tree().hasAfter(last)) {
                return "ERR The ID specified in XSETID is smaller than the target stream top item";
            }
            return entriesAdded >= 0 && entriesAdded < streams.row().length()
                    ? "ERR The entries_added specified in XSETID is smaller than the target stream length"
                    : null;
        }
    }
}
