package io.quorumlog.command.log;

import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Result;

/** BACKUP START and BACKUP DONE, by which a backup makes compaction wait for it. */
public final class BackupCommand implements ConnectionHandler {
    private boolean isDone;
    private long index;

    @Override
    public void parse(final ArgumentCursor arguments) {
        isDone = arguments.accept(Keyword.DONE);
        arguments.require(isDone || arguments.accept(Keyword.START), Errors.SYNTAX);
        index = arguments.number("index", 0, Long.MAX_VALUE);
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        final long last = context.log().lastIndex();
        return index > last
                ? result.error(Errors.notInRange("index", request, 2, 0, last)).atOnce()
                : result.ok().changed(context.admin().recordBackup(index, isDone));
    }
}
