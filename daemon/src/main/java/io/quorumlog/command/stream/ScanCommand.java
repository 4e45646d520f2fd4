package io.quorumlog.command.stream;

import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.GlobPattern;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.stream.Streams;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** SCAN. */
public final class ScanCommand implements Handler {
    // Bounds on a page, for which COUNT is only a hint, and on the time that matching it takes.
    private static final int MAX_PAGE_NAMES = 1000;
    private static final int MAX_PAGE_BYTES = 16 * 1024;
    private static final int MAX_PATTERN_LENGTH = 2 * MessageEntry.MAX_NAME_LENGTH;
    private static final int COMPARISONS_PER_STEP = 16;

    private long cursor;
    private long count = 10;
    private int pattern;
    private boolean wantsStreams = true;

    @Override
    public void parse(final ArgumentCursor arguments) {
        final Request request = arguments.request();
        cursor = arguments.unsigned("ERR invalid cursor");
        while (arguments.hasNext()) {
            if (arguments.accept(Keyword.COUNT, 1)) {
                count = arguments.atLeast(1, Errors.SYNTAX);
            } else if (arguments.accept(Keyword.MATCH, 1)) {
                pattern = arguments.skip();
            } else if (arguments.accept(Keyword.TYPE, 1)) {
                wantsStreams = Keyword.STREAM.isAt(request, arguments.skip());
            } else {
                arguments.fail(Errors.SYNTAX);
            }
        }
        checkPattern(arguments, pattern);
    }

    static void checkPattern(final ArgumentCursor arguments, final int pattern) {
        final Request request = arguments.request();
        if (pattern != 0 && request.argumentLength(pattern) > MAX_PATTERN_LENGTH) {
            arguments.fail("ERR the pattern has " + request.argumentLength(pattern) + " bytes; the limit is "
                    + MAX_PATTERN_LENGTH);
        }
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {

        final List<byte[]> names = new ArrayList<>();
        final long next = wantsStreams
                ? page(cursor, count, pattern == 0 ? null : request.argumentBytes(pattern), names, call)
                : 0;
        final ReplyPlan plan = call.newPlan();
        plan.replies.arrayHeader(2);
        plan.replies.bulk(Long.toString(next));
        plan.replies.arrayHeader(names.size());
        names.forEach(plan.replies::bulk);
        return result.plan(plan);
    }

    /** Lists the matching names of one page, and returns the next cursor. */
    static long page(
            final long cursor,
            final long count,
            final byte @Nullable [] glob,
            final List<byte[]> names,
            final Call call) {
        final Streams streams = call.streams();
        final long next = streams.scan(cursor, Math.min(count, MAX_PAGE_NAMES), MAX_PAGE_BYTES, names);
        if (glob != null) {
            final long nameBytes = names.stream().mapToLong(name -> name.length).sum();
            streams.work().addSteps(nameBytes * glob.length / COMPARISONS_PER_STEP);
            names.removeIf(name -> !GlobPattern.matches(glob, name));
        }
        final List<StreamRule> rights = call.rights();
        if (rights != null) {
            streams.work().addSteps((long) names.size() * rights.size());
            names.removeIf(name -> !StreamAccess.mayRead(rights, name));
        }
        return next;
    }
}
