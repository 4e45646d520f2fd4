package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Replies;
import io.quorumlog.command.stream.reply.WriteReply;
import io.quorumlog.command.writer.DeferredReply;
import io.quorumlog.stream.IdmpRows;
import io.quorumlog.stream.Streams;
import org.jspecify.annotations.Nullable;

/** XCFGSET. An instance holds the arguments; 0 means that one is not given. */
public final class ConfigCommand {
    private static final int MAX_SECONDS = 86_400;
    private static final int MAX_IDS = 10_000;

    private long seconds;
    private long maxIds;

    private ConfigCommand() {}

    public static Outcome xcfgset(final Request request, final CommandContext context) {
        final Outcome refusal = StreamChecks.write(request, context);
        if (refusal != null) {
            return refusal;
        }
        final ConfigCommand command = new ConfigCommand();
        // Redis looks for the stream before it checks the options.
        final String error = StreamChecks.select(request, 1, context.log().streams())
                ? command.parse(request)
                : Arguments.NO_SUCH_KEY;
        return error != null ? WriteReply.refuse(error, context) : command.run(context);
    }

    private @Nullable String parse(final Request request) {
        String error = request.argumentCount() == 2 ? "ERR At least one parameter must be specified" : null;
        for (int at = 2; error == null && at < request.argumentCount(); at += 2) {
            if (Keyword.IDMP_DURATION.hasValueAt(request, at)) {
                final long value = Arguments.integer(request, at + 1);
                error = error("IDMP-DURATION", seconds, value, MAX_SECONDS, "seconds");
                seconds = value;
            } else if (Keyword.IDMP_MAXSIZE.hasValueAt(request, at)) {
                final long value = Arguments.integer(request, at + 1);
                error = error("IDMP-MAXSIZE", maxIds, value, MAX_IDS, "entries");
                maxIds = value;
            } else {
                error = Arguments.SYNTAX_ERROR;
            }
        }
        return error;
    }

    private static @Nullable String error(
            final String option, final long earlier, final long value, final int most, final String unit) {
        if (earlier != 0) {
            return "ERR " + option + " specified multiple times";
        }
        if (value == Arguments.NOT_AN_INTEGER) {
            return Arguments.INVALID_INTEGER;
        }
        return value < 1 || value > most ? "ERR " + option + " must be between 1 and " + most + " " + unit : null;
    }

    private Outcome run(final CommandContext context) {
        final Streams streams = context.log().streams();
        final IdmpRows rows = streams.idmp();
        final boolean hasRow = rows.readSettings();
        final int newSeconds = seconds == 0 ? rows.seconds() : (int) seconds;
        final int newMaxIds = maxIds == 0 ? rows.maxIds() : (int) maxIds;
        if (newSeconds == rows.seconds() && newMaxIds == rows.maxIds()) {
            return DeferredReply.read(Replies::ok, context);
        }
        if (!hasRow && !streams.hasRoom(true)) {
            return WriteReply.refuse(noRoom(streams), context);
        }
        if (!streams.writer().reserve(IdmpRows.EFFECT_BYTES)) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        rows.configure(newSeconds, newMaxIds);
        streams.watches().onChange();
        return WriteReply.OK.queue(streams.writer().endBatch(), 0, 0, context);
    }

    static String noRoom(final Streams streams) {
        return "OOM table-bytes=" + streams.maxTableBytes() + " has no room for idempotent IDs; delete streams, lower"
                + " IDMP-DURATION or IDMP-MAXSIZE, or raise the setting on all members";
    }
}
