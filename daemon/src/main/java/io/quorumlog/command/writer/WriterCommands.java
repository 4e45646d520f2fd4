package io.quorumlog.command.writer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.ConnectionHandler;
import io.quorumlog.connection.WriterChecks;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyOutput;
import io.quorumlog.request.Result;
import io.quorumlog.writer.RunSearch;
import io.quorumlog.writer.WriterInfo;
import io.quorumlog.writer.WriterRegistry;
import io.quorumlog.writer.Writers;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** WRITER, WRITEREND, OUTCOME and WRITERS. */
public final class WriterCommands implements ConnectionHandler {
    private static final int MAX_INSTANCE_LENGTH = 64;
    /** Upper bound on the bytes of one writer in the reply to WRITERS. */
    private static final int LISTED_BYTES = 80 + WriterRegistry.MAX_NAME_LENGTH;

    private long writer;
    private long seq;

    @Override
    public void parse(final ArgumentCursor arguments) {
        if (arguments.request().command() == Command.WRITER) {
            arguments.fail(invalidRegistration(arguments.request()));
        } else {
            writer = WriterChecks.id(arguments);
            seq = arguments.hasNext() ? WriterChecks.seq(arguments) : 0;
        }
    }

    @Override
    public Result apply(final Request request, final CommandContext context, final Result result) {
        return switch (request.command()) {
            case WRITER -> register(request, context, result);
            case WRITEREND -> end(context, result);
            default -> outcome(context, result);
        };
    }

    private static Result register(final Request request, final CommandContext context, final Result result) {
        final String name = request.argumentCount() > 1 ? new String(request.argumentBytes(1), US_ASCII) : "";
        final long instance = request.argumentCount() > 2 ? hash(request.argumentBytes(2)) : 0;
        final WriterRegistry registry = context.writers().registry();
        final WriterInfo holder = name.isEmpty() ? null : registry.named(name);
        if (holder != null && instance != 0 && holder.instance() == instance) {
            return result.reply(idAndLastSeq(holder));
        }
        if (holder == null && !name.isEmpty() && !registry.hasRoomForName()) {
            final String full = "OOM the cluster has reached its limit of " + registry.maxNamed()
                    + " named writers; list them with WRITERS, and remove unused ones with WRITEREND";
            return result.error(full);
        }
        if (name.isEmpty() && registry.mustWaitToEvict(context.consensus().nowNs())) {
            return result.outcome(Outcome.YIELD);
        }
        final WriterInfo writer = registry.register(name, instance);
        return writer == null
                ? result.changed(false)
                : result.reply(idAndLastSeq(writer)).changes(1);
    }

    private static @Nullable String invalidRegistration(final Request request) {
        if (request.argumentCount() > 1 && !isName(request)) {
            return "ERR a writer's name must have 1 to " + WriterRegistry.MAX_NAME_LENGTH
                    + " printable ASCII characters without spaces, not '" + request.echo(1) + "'";
        }
        if (request.argumentCount() > 2
                && (request.argumentLength(2) == 0 || request.argumentLength(2) > MAX_INSTANCE_LENGTH)) {
            return "ERR instance must have 1 to " + MAX_INSTANCE_LENGTH + " bytes, not " + request.argumentLength(2);
        }
        return null;
    }

    private static boolean isName(final Request request) {
        final int length = request.argumentLength(1);
        boolean isName = length >= 1 && length <= WriterRegistry.MAX_NAME_LENGTH;
        for (int i = 0; isName && i < length; i++) {
            final byte character = request.buffer().getByte(request.argumentOffset(1) + i);
            isName = character > ' ' && character <= '~';
        }
        return isName;
    }

    /** Never 0. */
    private static long hash(final byte[] instance) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(instance))
                            .getLong()
                    | 1;
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static Result.Reply idAndLastSeq(final WriterInfo writer) {
        return replies -> {
            replies.arrayHeader(2);
            replies.integer(writer.id());
            replies.integer(writer.lastSeq());
        };
    }

    private Result end(final CommandContext context, final Result result) {
        final WriterRegistry registry = context.writers().registry();
        final WriterInfo holder = registry.holderOf(writer);
        if (holder == null) {
            return result.reply(Replies::ok);
        }
        if (holder.id() != writer) {
            return result.error(WriterChecks.expired(writer, context));
        }
        return result.reply(Replies::ok).changed(registry.remove(holder));
    }

    /**
     * The answer 0 is final: it is sent only when an entry is committed that takes the writer's last number to or beyond
     * this one, and every later leader has that entry.
     */
    private Result outcome(final CommandContext context, final Result result) {
        final Writers writers = context.writers();
        if (!writers.select(writer)) {
            return result.error(WriterChecks.expired(writer, context));
        }
        if (seq > writers.lastSeq()) {
            return result.reply(replies -> replies.integer(0)).changed(writers.giveUp(seq));
        }
        final long index = WriterChecks.find(0, seq, context);
        return index >= RunSearch.SKIPPED
                ? result.reply(replies -> replies.integer(index))
                : WriterChecks.notFound(index, seq, context, result);
    }

    /** Lists as many writers as the output has room for. */
    public static Result list(final Request request, final CommandContext context, final Result result) {
        final long after = request.argumentCount() > 1 ? request.argumentAsLong(1) : 0;
        if (after < 0 || after >= WriterRegistry.ID_LIMIT) {
            return result.error(Errors.notInRange("after", request, 1, 0, WriterRegistry.ID_LIMIT - 1));
        }
        final Writers writers = context.writers();
        if (!writers.isReady()) {
            return context.consensus().nowNs() < context.request().leaderDeadlineNs()
                    ? result.outcome(Outcome.POLL_TABLE)
                    : result.error("NOLEADER this node has not loaded the writers yet; try again shortly");
        }
        final int most = Math.max(ReplyOutput.LEAST_ROOM_BYTES, context.output().room()) / LISTED_BYTES;
        final List<WriterInfo> page = new ArrayList<>();
        for (WriterInfo next = writers.registry().after(after);
                next != null && page.size() < most;
                next = writers.registry().after(next.id())) {
            page.add(next);
        }
        return result.reply(replies -> {
            replies.arrayHeader(page.size());
            page.forEach(writer -> describe(writer, replies));
        });
    }

    private static void describe(final WriterInfo writer, final Replies replies) {
        replies.arrayHeader(4);
        replies.integer(writer.id());
        if (writer.isNamed()) {
            replies.bulk(writer.name());
        } else {
            replies.nullBulk();
        }
        replies.integer(writer.lastSeq());
        replies.integer(writer.lastIndex());
    }
}
