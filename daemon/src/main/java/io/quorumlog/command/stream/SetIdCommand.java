package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;

/** XSETID. */
public final class SetIdCommand implements Handler {
    private final StreamId last = new StreamId();
    private final StreamId maxDeleted = new StreamId();
    private long entriesAdded = -1;

    @Override
    public void parse(final ArgumentCursor arguments) {
        last.set(arguments.at(2).id());
        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.ENTRIESADDED, 1)) {
                entriesAdded = arguments.atLeast(0, "ERR entries_added must be positive");
            } else if (arguments.accept(Keyword.MAXDELETEDID, 1)) {
                arguments.require(
                        last.compare(maxDeleted.set(arguments.id())) >= 0,
                        "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
            } else {
                arguments.fail(Errors.SYNTAX);
            }
        }
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (!Lookups.select(request, 1, streams)) {
            return result.error(Errors.NO_SUCH_KEY);
        }
        if (streams.schedules().isOn()) {
            return result.error("ERR XSETID could hide messages from SCHEDULE; first run XCFGSET key SCHEDULE OFF");
        }
        if (streams.tree().hasAfter(last)) {
            return result.error("ERR The ID specified in XSETID is smaller than the target stream top item");
        }
        if (entriesAdded >= 0 && entriesAdded < streams.row().length()) {
            return result.error("ERR The entries_added specified in XSETID is smaller than the target stream length");
        }
        final StreamId deleted = maxDeleted.isZero() ? streams.row().maxDeletedId() : maxDeleted;
        final long added = entriesAdded < 0 ? streams.row().entriesAdded() : entriesAdded;
        return result.ok().changed(Lookups.audited(streams.operations().setIds(last, deleted, added), request, call));
    }
}
