package io.quorumlog.command.admin;

import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.request.Result;
import io.quorumlog.request.Wait;
import io.quorumlog.status.PendingText;
import org.jspecify.annotations.Nullable;

/** METRICS. The text is produced only when the client has room for all of it, so none is kept for clients that don't read. */
public final class MetricsCommand implements ActiveCommand {
    private final CommandContext context;
    private @Nullable PendingText text;
    private boolean isOver;

    private MetricsCommand(final CommandContext context) {
        this.context = context;
    }

    public static Result metrics(final Request request, final CommandContext context, final Result result) {
        final MetricsCommand command = new MetricsCommand(context);
        command.resume();
        return result.outcome(context.continueWith(command));
    }

    @Override
    public void resume() {
        final int room = context.output().room();
        if (room == 0) {
            text = null;
        } else if (room < ReplyOutput.MAX_CLAIM_BYTES) {
            context.replies().error("ERR not enough memory for the metrics: clients are not reading their replies");
            isOver = true;
        } else {
            if (text == null) {
                text = context.admin().metrics();
            }
            final byte[] bytes = text.bytes();
            if (bytes != null) {
                context.replies().bulk(bytes);
                isOver = true;
            }
        }
    }

    @Override
    public Wait waitsFor() {
        return text == null ? Wait.CLIENT : Wait.THREAD;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }
}
