package io.quorumlog.command.writer;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.LogView;
import io.quorumlog.connection.WriterChecks;
import io.quorumlog.connection.reply.IndexReply;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Await;
import io.quorumlog.request.Result;

/** APPENDONCE and APPENDIFONCE. They allocate only for an error. */
public final class AppendOnceCommands implements ConnectionHandler {
    private static final long UNCONDITIONAL = -1;

    private long writer;
    private long seq;
    private long condition;

    @Override
    public void parse(final ArgumentCursor arguments) {
        condition = arguments.request().command() == Command.APPENDIFONCE
                ? arguments.at(3).number("last", 0, Long.MAX_VALUE)
                : UNCONDITIONAL;
        writer = WriterChecks.id(arguments.at(1));
        seq = WriterChecks.seq(arguments);
    }

    @Override
    public void onNotAdmitted(final boolean isRedirect, final CommandContext context) {
        context.onRefused(isRedirect ? writer : 0, seq);
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        if (!WriterChecks.select(writer, seq, context, result)) {
            return result;
        }
        final LogView log = context.log();
        if (seq <= context.writers().lastSeq()) {
            final long index = WriterChecks.find(0, seq, context);
            return index > 0
                    ? IndexReply.REPEATED
                            .of(IndexReply.NO_ARRAY, writer, seq, result)
                            .after(Await.EARLIER_ENTRY, index)
                    : WriterChecks.notFound(index, seq, context, result);
        }
        if (condition != UNCONDITIONAL && condition != log.lastClientIndex()) {
            return result.error("CONFLICT last is " + log.lastClientIndex());
        }
        final String noRoom = context.consensus().diskError(DiskUse.DELIVERIES, 0);
        if (noRoom != null) {
            return result.error(noRoom).atOnce(); // This also holds back the writer's higher numbers.
        }
        final int payload = request.argumentCount() - 1;
        final boolean isAppended = context.writers()
                .append(seq, request.buffer(), request.argumentOffset(payload), request.argumentLength(payload));
        return IndexReply.APPENDED.of(IndexReply.NO_ARRAY, writer, seq, result).changed(isAppended);
    }
}
