package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Streams;

/** EXPIRE, PEXPIRE, EXPIREAT, PEXPIREAT, PERSIST, TTL and PTTL. */
public final class ExpiryCommands implements Handler {
    // The conditions of EXPIRE, as bits.
    private static final int NX = 1;
    private static final int XX = 2;
    private static final int GT = 4;
    private static final int LT = 8;

    private final Streams streams;
    private long nowMs;
    private int conditions;
    private long timeMs;

    /** Handles the commands that set an expiry. */
    public ExpiryCommands(final Streams streams) {
        this.streams = streams;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        final Request request = arguments.request();
        nowMs = streams.nowMs();
        conditions = 0;
        for (arguments.at(3); arguments.hasNext(); ) {
            final int at = arguments.skip();
            final int condition = (Keyword.NX.isAt(request, at) ? NX : 0)
                    | (Keyword.XX.isAt(request, at) ? XX : 0)
                    | (Keyword.GT.isAt(request, at) ? GT : 0)
                    | (Keyword.LT.isAt(request, at) ? LT : 0);
            arguments.fail(condition == 0 ? "ERR Unsupported option " + request.echo(at) : null);
            conditions |= condition;
        }
        arguments.require(
                (conditions & NX) == 0 || conditions == NX,
                "ERR NX and XX, GT or LT options at the same time are not compatible");
        arguments.require(
                (conditions & (GT | LT)) != (GT | LT), "ERR GT and LT options at the same time are not compatible");
        final Command command = request.command();
        final boolean isAbsolute = command == Command.EXPIREAT || command == Command.PEXPIREAT;
        final long unitMs = command == Command.EXPIRE || command == Command.EXPIREAT ? 1000 : 1;
        final long baseMs = isAbsolute ? 0 : nowMs;
        final long value = arguments.at(2).integer();
        timeMs = baseMs + value * unitMs;
        if (value < Long.MIN_VALUE / unitMs || value > (Long.MAX_VALUE - baseMs) / unitMs) {
            arguments.fail("ERR invalid expire time in '" + request.command().lowerCaseName() + "' command");
        }
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {

        if (!Lookups.select(request, 1, streams)
                || !holds(conditions, streams.row().expiresAtMs(), timeMs)) {
            return result.integer(0);
        }
        // A time in the past deletes the stream. Applications that renew an expiry would flood the log.
        final boolean isRenewal =
                streams.row().expiresAtMs() != 0 && timeMs >= streams.row().expiresAtMs();
        final boolean isAccepted = streams.operations().expireAt(timeMs > nowMs ? timeMs : Long.MIN_VALUE);
        return result.integer(1).changed(isRenewal ? isAccepted : Lookups.audited(isAccepted, request, call));
    }

    /** No expiry counts as an infinite time. */
    private static boolean holds(final int conditions, final long oldMs, final long newMs) {
        final int met = oldMs == 0 ? NX | LT : XX | (newMs > oldMs ? GT : 0) | (newMs < oldMs ? LT : 0);
        return (conditions & ~met) == 0;
    }

    public static Result persist(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (!Lookups.select(request, 1, streams) || streams.row().expiresAtMs() == 0) {
            return result.integer(0);
        }
        return result.integer(1).changed(streams.operations().expireAt(0));
    }

    public static Result ttl(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        final boolean exists = Lookups.select(request, 1, streams);
        if (streams.row().expiresAtMs() == 0) {
            return result.integer(exists ? -1 : -2);
        }
        final long leftMs = Math.max(0, streams.row().expiresAtMs() - streams.nowMs());
        final long unitMs = request.command() == Command.TTL ? 1000 : 1;
        return result.integer((leftMs + unitMs / 2) / unitMs);
    }
}
