package io.quorumlog.command.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.request.Value;
import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.queue.ScheduledTime;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The two sorted-set commands with which Symfony Messenger delays jobs. A stream with SCHEDULE takes the place of the set. */
public final class SymfonyCommands {
    /** The field in which Symfony's workers expect a job. */
    private static final DirectBuffer JOB_FIELD = new UnsafeBuffer("message".getBytes(US_ASCII));

    /** Symfony appends this to the name of its stream. */
    private static final String DELAY_SUFFIX = "__queue";

    private SymfonyCommands() {}

    /** ZADD key NX score member. It does not look for an equal member, because Symfony makes each one unique. */
    public static Result zadd(final Request request, final Call call, final Result result) {
        final Schedule schedule = schedule(request, call.streams());
        if (schedule == null || request.argumentCount() != 5 || !Keyword.NX.isAt(request, 2) || !isUnixMs(request, 3)) {
            return result.error(unsupported("ZADD key NX unix-ms member", request));
        }
        final List<DirectBuffer> words =
                List.of(schedule.field(), argument(request, 3), JOB_FIELD, argument(request, 4));
        final long nowMs = call.streams().nowMs();
        AddCommand.addScheduled(new ScheduledMessage(words::get, words.size(), schedule, nowMs), call, result);
        return Value.isAddedMessage(result.value()) ? result.of(Value.ADDED_ONE, 0, 0) : result;
    }

    /** ZCOUNT key 0 now asks how many due jobs the worker must move. It must move none, because the cluster does that. */
    public static Result zcount(final Request request, final Call call, final Result result) {
        final boolean isSupported = schedule(request, call.streams()) != null
                && request.argumentCount() == 4
                && request.argumentAsLong(2) == 0
                && isUnixMs(request, 3);
        return isSupported ? result.integer(0) : result.error(unsupported("ZCOUNT key 0 unix-ms", request));
    }

    /** Selects the stream. Returns null unless it has a live or saved SCHEDULE that leaves the job's field free. */
    private static @Nullable Schedule schedule(final Request request, final Streams streams) {
        if (request.argumentLength(1) > MessageEntry.MAX_NAME_LENGTH) {
            return null;
        }
        final Schedule schedule = Lookups.select(request, 1, streams)
                ? streams.schedules().settings()
                : streams.savedSchedules().schedule();
        return schedule == null || JOB_FIELD.compareTo(schedule.field()) == 0 ? null : schedule;
    }

    /** XADD's other units are refused, because the score of a huge delay would pass for microseconds, and its job would be early. */
    private static boolean isUnixMs(final Request request, final int at) {
        final ScheduledTime time = ScheduledTime.sent(argument(request, at), 0);
        return time.fault() == null && !time.isConverted();
    }

    private static DirectBuffer argument(final Request request, final int at) {
        return new UnsafeBuffer(request.buffer(), request.argumentOffset(at), request.argumentLength(at));
    }

    /** It aborts a transaction, whose XACK would otherwise lose the job. */
    private static CommandError unsupported(final String form, final Request request) {
        final String key = Lookups.text(request.argumentBytes(1));
        // The advice must not put a SCHEDULE on a key that was meant for something else.
        final String stream =
                key.endsWith(DELAY_SUFFIX) ? key.substring(0, key.length() - DELAY_SUFFIX.length()) : "STREAM";
        return CommandError.aborting("ERR sorted sets are not supported, except for Symfony Messenger's '" + form
                + "' on a stream with SCHEDULE; set that up with XCFGSET " + stream + DELAY_SUFFIX + " SCHEDULE at "
                + stream);
    }
}
