package io.quorumlog.command.admin;

import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.Result;
import io.quorumlog.request.Wait;
import io.quorumlog.status.PendingText;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * METRICS. The text is sent in pieces, as fast as the client reads. Until then it counts against a memory limit,
 * so that clients that don't read can't fill the heap.
 */
public final class MetricsCommand implements ActiveCommand {
    private final CommandContext context;
    private @Nullable PendingText pending;
    private @Nullable DirectBuffer text;
    private int sent;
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
        if (text == null) {
            begin();
        }
        while (text != null && context.output().room() > 0) {
            final int piece = Math.min(text.capacity() - sent, context.output().room());
            context.replies().bytes(text, sent, piece);
            sent += piece;
            if (sent == text.capacity()) {
                context.replies().crLf();
                onClose();
            }
        }
    }

    private void begin() {
        if (context.output().room() == 0) {
            pending = null;
            return;
        }
        if (pending == null) {
            pending = context.admin().metrics();
        }
        final byte[] bytes = pending.bytes();
        if (bytes == null) {
            return;
        }
        pending = null;
        if (context.node().metricsMemory().resize(0, bytes.length)) {
            text = new UnsafeBuffer(bytes);
            context.replies().bulkHeader(bytes.length);
        } else {
            context.replies().error("ERR not enough memory for the metrics: clients are not reading their replies");
            isOver = true;
        }
    }

    @Override
    public void onClose() {
        if (text != null) {
            context.node().metricsMemory().take(text.capacity(), 0);
        }
        text = null;
        isOver = true;
    }

    @Override
    public Wait waitsFor() {
        return pending == null ? Wait.CLIENT : Wait.THREAD;
    }

    @Override
    public boolean isMidReply() {
        return text != null;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }
}
