package io.quorumlog.command.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.compat.GlobPattern;
import io.quorumlog.command.stream.reply.ReplyPlan;
import io.quorumlog.command.stream.reply.WriteReply;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.index.StreamId;
import java.util.ArrayList;
import java.util.List;

/** EXISTS, TYPE, DBSIZE, SCAN, FLUSHDB and FLUSHALL. Every key is a stream. */
public final class KeyCommands {
    private static final byte[] STREAM = "stream".getBytes(US_ASCII);
    private static final byte[] NONE = "none".getBytes(US_ASCII);

    // Bounds on a page of SCAN, for which COUNT is only a hint, and on the time that matching it takes.
    private static final int MAX_PAGE_NAMES = 1000;
    private static final int MAX_PAGE_BYTES = 16 * 1024;
    private static final int MAX_PATTERN_LENGTH = 2 * MessageEntry.MAX_NAME_LENGTH;

    private static final int COMPARISONS_PER_STEP = 16;

    private KeyCommands() {}

    public static Outcome exists(final Request request, final CommandContext context) {
        final Outcome refusal = StreamChecks.read(request, context);
        if (refusal != null) {
            return refusal;
        }
        int count = 0;
        for (int i = 1; i < request.argumentCount(); i++) {
            count += StreamChecks.select(request, i, context.log().streams()) ? 1 : 0;
        }
        return StreamRead.integer(count, context);
    }

    public static Outcome type(final Request request, final CommandContext context) {
        final Outcome refusal = StreamChecks.read(request, context);
        if (refusal != null) {
            return refusal;
        }
        final byte[] type = StreamChecks.select(request, 1, context.log().streams()) ? STREAM : NONE;
        return StreamRead.send(new ReplyPlan().add(replies -> replies.simpleString(type)), context);
    }

    public static Outcome dbsize(final Request request, final CommandContext context) {
        final Outcome refusal = StreamChecks.read(request, context);
        return refusal != null
                ? refusal
                : StreamRead.integer(context.log().streams().count(), context);
    }

    public static Outcome scan(final Request request, final CommandContext context) {
        final StreamId cursor = new StreamId();
        final int offset = request.argumentOffset(1);
        if (!Arguments.unsigned(request.buffer(), offset, offset + request.argumentLength(1), cursor)) {
            return context.fail("ERR invalid cursor");
        }
        long count = 10;
        int pattern = 0;
        boolean wantsStreams = true;
        for (int at = 2; at < request.argumentCount(); at += 2) {
            if (Keyword.COUNT.hasValueAt(request, at)) {
                count = Arguments.integer(request, at + 1);
                if (count < 1) {
                    return context.fail(
                            count == Arguments.NOT_AN_INTEGER ? Arguments.INVALID_INTEGER : Arguments.SYNTAX_ERROR);
                }
            } else if (Keyword.MATCH.hasValueAt(request, at)) {
                pattern = at + 1;
            } else if (Keyword.TYPE.hasValueAt(request, at)) {
                wantsStreams = Keyword.STREAM.isAt(request, at + 1);
            } else {
                return context.fail(Arguments.SYNTAX_ERROR);
            }
        }
        if (pattern != 0 && request.argumentLength(pattern) > MAX_PATTERN_LENGTH) {
            return context.fail("ERR the pattern has " + request.argumentLength(pattern) + " bytes; the limit is "
                    + MAX_PATTERN_LENGTH);
        }
        final Outcome refusal = StreamChecks.read(request, context);
        if (refusal != null) {
            return refusal;
        }
        final List<byte[]> names = new ArrayList<>();
        final long next = wantsStreams
                ? context.log().streams().scan(cursor.ms(), Math.min(count, MAX_PAGE_NAMES), MAX_PAGE_BYTES, names)
                : 0;
        if (pattern != 0) {
            final byte[] glob = request.argumentBytes(pattern);
            final long nameBytes = names.stream().mapToLong(name -> name.length).sum();
            context.log().streams().work().addSteps(nameBytes * glob.length / COMPARISONS_PER_STEP);
            names.removeIf(name -> !GlobPattern.matches(glob, name));
        }
        return StreamRead.send(page(next, names), context);
    }

    private static ReplyPlan page(final long cursor, final List<byte[]> names) {
        final int count = names.size();
        final ReplyPlan plan = new ReplyPlan().add(replies -> {
            replies.arrayHeader(2);
            replies.bulk(Long.toString(cursor));
            replies.arrayHeader(count);
        });
        names.forEach(plan::addBulk);
        return plan;
    }

    public static Outcome flush(final Request request, final CommandContext context) {
        final int count = request.argumentCount();
        if (count > 2 || (count == 2 && !Keyword.ASYNC.isAt(request, 1) && !Keyword.SYNC.isAt(request, 1))) {
            return context.fail(Arguments.SYNTAX_ERROR);
        }
        final Outcome refusal = StreamChecks.write(request, context);
        if (refusal != null) {
            return refusal;
        }
        final StreamWriter writer = context.log().streams().writer();
        if (!writer.deleteAll()) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        final String name = request.command().name();
        context.log().proposer().staged().unlessDiscarded(() -> context.audit(name));
        return WriteReply.OK.queue(writer.endBatch(), 0, 0, context);
    }
}
