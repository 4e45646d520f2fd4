package io.quorumlog.command.log;

import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.LogView;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/** RECORDS: the committed log as it is stored. A page may end within a record, and the client verifies the checksums. */
public final class RecordsCommand implements ConnectionHandler {
    private static final int PAGE_BYTES = 256 * 1024;

    private final ExpandableArrayBuffer page = new ExpandableArrayBuffer();
    private final EntryCursor cursor = new EntryCursor(1);
    private long from;
    private int offset;
    private boolean isFresh;
    private int length;
    private long nextIndex;

    @Override
    public void parse(final ArgumentCursor arguments) {
        from = arguments.number("from", 0, Long.MAX_VALUE);
        offset = from > 0 && arguments.accept(Keyword.OFFSET, 1)
                ? (int) arguments.number("OFFSET", 0, Integer.MAX_VALUE)
                : 0;
        isFresh = arguments.accept(Keyword.FRESH);
        arguments.require(!arguments.hasNext(), Errors.SYNTAX);
    }

    @Override
    public Route route(final Request request) {
        return isFresh ? Route.FRESH_READ : Route.LOCAL;
    }

    @Override
    public boolean prefetch(final Request request, final CommandContext context) {
        final LogView log = context.log();
        length = 0;
        nextIndex = from == 0 ? log.baseIndex() + 1 : from;
        if (from == 0 && log.baseIndex() > 0) {
            final DirectBuffer snapshot = log.snapshot();
            if (snapshot == null) {
                return true;
            }
            copy(snapshot, 0);
        }
        cursor.seek(nextIndex);
        try {
            while (nextIndex > log.baseIndex()
                    && nextIndex <= log.commitIndex()
                    && copy(log.nextEntry(cursor, false).buffer(), nextIndex == from ? offset : 0)) {
                nextIndex++;
            }
        } catch (ReadPending e) {
            if (length == 0) {
                throw e;
            }
        }
        return true;
    }

    /** Returns whether the record's end has fit. */
    private boolean copy(final DirectBuffer record, final int skipped) {
        final int start = Math.min(skipped, record.capacity());
        final int bytes = Math.min(record.capacity() - start, PAGE_BYTES - length);
        page.putBytes(length, record, start, bytes);
        length += bytes;
        return start + bytes == record.capacity();
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        final LogView log = context.log();
        if (nextIndex <= log.baseIndex()) {
            final long first = log.baseIndex() + 1;
            return result.reply(replies -> replies.trimmed(first));
        }
        if (from == 0 && context.streams().isLoading()) {
            return result.outcome(Outcome.POLL_TABLE);
        }
        if (from == 0 && (length == 0 || !context.streams().isLoaded())) {
            return result.error("ERR this member has yet to receive a complete log; ask another one");
        }
        context.node()
                .backupPin
                .move(
                        context.connectionId(),
                        nextIndex > log.commitIndex() ? Long.MAX_VALUE : nextIndex,
                        context.consensus().nowNs());
        final ReplyPlan plan = context.call().newPlan();
        plan.replies.arrayHeader(3);
        plan.replies.bulk(context.admin().status().clusterId());
        plan.replies.integer(log.commitIndex());
        plan.replies.bulk(page, 0, length);
        return result.plan(plan);
    }
}
