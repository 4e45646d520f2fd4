package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.RateLimit;
import java.util.concurrent.TimeUnit;

/** XGROUP RATE. An instance holds one request's options. */
final class RateOptions {
    private static final int FIRST = 4;

    /** It catches most values that are meant as seconds. */
    private static final long MIN_SPAN_MS = 100;

    private static final long MAX_SPAN_MS = TimeUnit.DAYS.toMillis(31);

    private final long limit;
    private final long spanMs;

    RateOptions(final ArgumentCursor arguments) {
        final boolean isOff = arguments.at(FIRST).remaining() == 1;
        arguments.require(
                !isOff || arguments.accept(Keyword.OFF),
                "ERR syntax error, expected a number of messages and a span in milliseconds, or OFF");
        limit = isOff ? 0 : arguments.number("the number of messages", 1, Integer.MAX_VALUE);
        spanMs = arguments.hasNext() ? arguments.number("the span in milliseconds", MIN_SPAN_MS, MAX_SPAN_MS) : 0;
    }

    /** Whether the selected group has this limit already. */
    boolean isCurrent(final Groups groups) {
        final RateLimit current = groups.rate();
        return current.limit() == limit && current.spanMs() == spanMs;
    }

    /** The group is selected. */
    Result apply(final Request request, final Call call, final Result result) {
        if (isCurrent(call.streams().groups())) {
            return result.ok();
        }
        final CommandError full = call.streams().groups().row().hasRate()
                ? null
                : Lookups.tableError(call.streams(), TableRoom.Use.GROUP_SETTING);
        if (full != null) {
            return result.error(full);
        }
        call.wakeReaders(request.argumentBytes(2));
        return result.ok().changed(Lookups.audited(call.streams().operations().setRate(limit, spanMs), request, call));
    }
}
