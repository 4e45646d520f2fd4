package io.quorumlog.command.stream;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Protection;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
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
        final CommandError obstacle = streams.row().expiresAtMs() == 0
                ? Protection.obstacle(streams)
                : Protection.cannotProtect(streams.row().name(), "expires; first send PERSIST");
        return obstacle == null ? Lookups.tableError(streams, TableRoom.Use.MESSAGE) : obstacle;
    }
}
