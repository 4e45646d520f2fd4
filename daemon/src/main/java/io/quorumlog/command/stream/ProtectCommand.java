package io.quorumlog.command.stream;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.stream.StreamSettings;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** {@code XPROTECT key ON|OFF}. OFF works on a full disk, because it comes before a deletion. */
public final class ProtectCommand implements Handler {
    private boolean turnsOn;

    @Override
    public void parse(final ArgumentCursor arguments) {
        turnsOn = arguments.at(2).accept(Keyword.ON);
        arguments.require(
                turnsOn || arguments.accept(Keyword.OFF), "ERR syntax error, expected XPROTECT key ON or OFF");
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (!Lookups.select(request, 1, streams) && turnsOn) {
            return result.error(Errors.NO_SUCH_KEY);
        }
        if (streams.writer().protection().isOn() == turnsOn) {
            return result.integer(0);
        }
        final CommandError error = turnsOn ? errorForOn(call) : null;
        return error != null
                ? result.error(error)
                : result.integer(1).changed(Lookups.audited(streams.operations().setProtected(turnsOn), request, call));
    }

    private static @Nullable CommandError errorForOn(final Call call) {
        final String diskError = call.diskError(DiskUse.UPDATES);
        if (diskError != null) {
            return CommandError.limit(diskError);
        }
        final Streams streams = call.streams();
        return streams.row().expiresAtMs() == 0
                ? obstacle(streams)
                : cannotProtect(streams.row().name(), "expires; first send PERSIST");
    }

    /**
     * Returns why the selected stream can't become protected, or null. No setting may reach a protected stream, so that the leader's
     * background tasks need no check. It searches all groups and schedules, and the stream stays selected.
     */
    public static @Nullable CommandError obstacle(final Streams streams) {
        final UnsafeBuffer name = new UnsafeBuffer(streams.row().name());
        final String reason = otherWriter(name, streams);
        streams.find(name);
        return reason == null
                ? Lookups.tableError(streams, TableRoom.Use.MESSAGE)
                : cannotProtect(name.byteArray(), reason);
    }

    private static @Nullable String otherWriter(final UnsafeBuffer name, final Streams streams) {
        if (streams.jobSettings().find(jobs -> jobs.streams().contains(name)) != null) {
            return "belongs to a queue with tracked jobs; first turn that queue's JOBS off with XCFGSET";
        }
        if (streams.groups().hasAny()) {
            return "has a consumer group; first send XGROUP DESTROY";
        }
        final StreamSettings settings = StreamSettings.of(streams);
        if (settings.maxAgeMs() > 0 || settings.countLimit().isOn() || settings.schedule() != null) {
            return "has MAXAGE, KEEPLAST, TRIMACKED or SCHEDULE; first remove that setting with XCFGSET";
        }
        return streams.groups().isDeadLetterStream(name) || streams.schedules().isTarget(name)
                ? "receives the dead letters or the scheduled messages of another stream; first give that one another target"
                : null;
    }

    private static CommandError cannotProtect(final byte[] name, final String reason) {
        return CommandError.aborting(
                "ERR the stream '" + Lookups.text(name) + "' can't be protected, because it " + reason);
    }
}
