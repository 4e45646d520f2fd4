package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.stream.reply.WriteReply;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** EXPIRE, PEXPIRE, PERSIST, TTL and PTTL. */
public final class ExpiryCommands {
    // The conditions of EXPIRE, as bits.
    private static final int NX = 1;
    private static final int XX = 2;
    private static final int GT = 4;
    private static final int LT = 8;

    private ExpiryCommands() {}

    public static Outcome expire(final Request request, final TimeUnit unit, final CommandContext context) {
        int conditions = 0;
        for (int at = 3; at < request.argumentCount(); at++) {
            final int condition = condition(request, at);
            if (condition == 0) {
                return context.fail("ERR Unsupported option " + request.echo(at));
            }
            conditions |= condition;
        }
        final Streams streams = context.log().streams();
        final long amount = Arguments.integer(request, 2);
        final long delayMs = unit.toMillis(amount); // It saturates.
        final String error = error(request, conditions, amount, delayMs, streams.nowMs());
        final Outcome refusal = error != null ? context.fail(error) : StreamChecks.write(request, context);
        if (refusal != null) {
            return refusal;
        }
        final long timeMs = streams.nowMs() + delayMs;
        if (!StreamChecks.select(request, 1, streams)
                || !holds(conditions, streams.row().expiresAtMs(), timeMs)) {
            return WriteReply.unchanged(context);
        }
        final StreamWriter writer = streams.writer();
        if (!writer.reserveChange()) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        if (delayMs <= 0) {
            writer.delete();
            return WriteReply.INTEGER.queue(writer.endBatch(), 1, 0, context);
        }
        writer.expireAt(timeMs);
        return WriteReply.INTEGER.store(1, context);
    }

    private static int condition(final Request request, final int at) {
        return (Keyword.NX.isAt(request, at) ? NX : 0)
                | (Keyword.XX.isAt(request, at) ? XX : 0)
                | (Keyword.GT.isAt(request, at) ? GT : 0)
                | (Keyword.LT.isAt(request, at) ? LT : 0);
    }

    private static @Nullable String error(
            final Request request, final int conditions, final long amount, final long delayMs, final long nowMs) {
        if ((conditions & NX) != 0 && conditions != NX) {
            return "ERR NX and XX, GT or LT options at the same time are not compatible";
        }
        if ((conditions & (GT | LT)) == (GT | LT)) {
            return "ERR GT and LT options at the same time are not compatible";
        }
        if (amount == Arguments.NOT_AN_INTEGER) {
            return Arguments.INVALID_INTEGER;
        }
        return delayMs == Long.MIN_VALUE || delayMs > Long.MAX_VALUE - nowMs
                ? "ERR invalid expire time in '" + request.command().lowerCaseName() + "' command"
                : null;
    }

    /** No expiry counts as an infinite time. */
    private static boolean holds(final int conditions, final long oldMs, final long newMs) {
        final int met = oldMs == 0 ? NX | LT : XX | (newMs > oldMs ? GT : 0) | (newMs < oldMs ? LT : 0);
        return (conditions & ~met) == 0;
    }

    public static Outcome persist(final Request request, final CommandContext context) {
        final Outcome refusal = StreamChecks.write(request, context);
        if (refusal != null) {
            return refusal;
        }
        final Streams streams = context.log().streams();
        if (!StreamChecks.select(request, 1, streams) || streams.row().expiresAtMs() == 0) {
            return WriteReply.unchanged(context);
        }
        if (!streams.writer().reserveChange()) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        streams.writer().expireAt(0);
        return WriteReply.INTEGER.store(1, context);
    }

    public static Outcome ttl(final Request request, final TimeUnit unit, final CommandContext context) {
        final Outcome refusal = StreamChecks.read(request, context);
        if (refusal != null) {
            return refusal;
        }
        final Streams streams = context.log().streams();
        final boolean exists = StreamChecks.select(request, 1, streams);
        if (streams.row().expiresAtMs() == 0) {
            return StreamRead.integer(exists ? -1 : -2, context);
        }
        final long leftMs = Math.max(0, streams.row().expiresAtMs() - streams.nowMs());
        final long unitMs = unit.toMillis(1);
        return StreamRead.integer((leftMs + unitMs / 2) / unitMs, context);
    }
}
