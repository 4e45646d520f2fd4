package io.quorumlog.command.admin;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Result;

/** WAIT and WAITAOF. */
public final class WaitCommand implements ConnectionHandler {
    private static final String NEGATIVE = "ERR value is out of range, must be positive";

    private final boolean reportsFlushes;
    private boolean isForFlush;
    private long own;
    private long followers;
    private long timeoutMs;

    public WaitCommand(final boolean reportsFlushes) {
        this.reportsFlushes = reportsFlushes;
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        isForFlush = arguments.request().command() == Command.WAITAOF;
        own = isForFlush ? arguments.integer() : 0;
        arguments.require(own == 0 || own == 1, "ERR value is out of range, value must between 0 and 1");
        followers = arguments.integer(isForFlush ? NEGATIVE : Errors.INVALID_INTEGER);
        arguments.require(!isForFlush || followers >= 0, NEGATIVE);
        timeoutMs = arguments.timeoutMs();
        arguments.require(
                !isForFlush || reportsFlushes || (own == 0 && followers == 0),
                "ERR WAITAOF requires durability=fsync; with page-cache, members do not report their flushes");
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        return result.blocking(new ReplicationWait(isForFlush, own == 1, followers, timeoutMs, context));
    }
}
