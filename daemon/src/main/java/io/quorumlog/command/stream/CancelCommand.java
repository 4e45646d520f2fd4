package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.StreamWriter;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XCANCEL. An instance is one attempt of a request. */
public final class CancelCommand implements Handler {
    private @Nullable CommandError error;
    private @Nullable Replacement found;

    @Override
    public boolean prefetch(final Request request, final Call call) {
        Lookups.select(request, 1, call.streams());
        error = Replacement.withoutKeys("XCANCEL", call);
        found = error == null ? new Replacement(new UnsafeBuffer(request.argumentBytes(2)), call.streams()) : null;
        return true;
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        if (found == null) {
            return result.error(Objects.requireNonNull(error));
        }
        final ScheduleRows schedule = call.streams().schedules();
        final StreamWriter writer = call.streams().writer();
        final Removal removal = found.removal;
        if (!schedule.hasReadAll() && removal == null) {
            return result.error(Replacement.KEYS_UNKNOWN);
        }
        // The rows of a message that XDEL has deleted are removed too, so that erase leaves no hash of the key.
        final ScheduleRows.Entry rows = schedule.keys().find(found.key);
        if (rows == null) {
            return result.integer(0);
        }
        if (!writer.reserve(
                (removal == null ? 0 : removal.bytes()) + writer.changeBytes() + ScheduleRows.CHANGE_BYTES)) {
            return result.changed(false);
        }
        if (removal != null) {
            call.auditRemoval(1, call.streams().row().length(), request, 2);
            removal.applyReserved();
            writer.store();
        }
        schedule.remove(rows);
        schedule.store();
        return result.integer(removal == null ? 0 : 1).changed(true);
    }
}
