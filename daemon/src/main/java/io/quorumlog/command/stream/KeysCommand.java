package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.LongRequest;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.RequestLimits;
import io.quorumlog.request.Result;
import java.util.ArrayList;
import java.util.List;

/** KEYS: a whole SCAN, a page per iteration. An instance is one request. */
public final class KeysCommand implements Handler, LongRequest {
    private final Call call;
    private byte[] pattern = {};
    private ReplyPlan names;
    private int count;
    private long cursor;
    // The log's last entry at the previous page.
    private long seenIndex;
    private long seenTerm;

    public KeysCommand(final Call call) {
        this.call = call;
        names = call.newPlan();
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        ScanCommand.checkPattern(arguments, 1);
    }

    @Override
    public Result apply(final Request request, final Call unused, final Result result) {
        pattern = request.argumentBytes(1);
        return result.blocking(this);
    }

    @Override
    public Command command() {
        return Command.KEYS;
    }

    @Override
    public int bytes() {
        return cursor == 0 ? 0 : names.bytes();
    }

    @Override
    public Result poll(final Result result) {
        if (cursor == 0 || call.termAt(seenIndex) != seenTerm) {
            names = call.newPlan();
            count = 0;
            cursor = 0;
        }
        seenIndex = call.lastIndex();
        seenTerm = call.termAt(seenIndex);
        final List<byte[]> page = new ArrayList<>();
        cursor = ScanCommand.page(cursor, Long.MAX_VALUE, pattern, page, call);
        page.forEach(names.replies::bulk);
        count += page.size();
        if (names.isOverfull() || (cursor != 0 && call.isReplyMemoryExceeded())) {
            cursor = 0;
            return result.error(Errors.REDIS_OOM + "all replies in progress may take "
                    + names.maxBytes() / RequestLimits.MIB + " MiB; use SCAN");
        }
        if (cursor != 0) {
            return result.outcome(Outcome.YIELD);
        }
        final ReplyPlan plan = call.newPlan();
        plan.replies.arrayHeader(count);
        return result.plan(plan.addAll(names));
    }
}
