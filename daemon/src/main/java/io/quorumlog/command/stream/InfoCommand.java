package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Replies;
import io.quorumlog.stream.StreamId;
import io.quorumlog.stream.StreamRow;
import io.quorumlog.stream.StreamTree;
import io.quorumlog.stream.Streams;
import org.jspecify.annotations.Nullable;

/** XINFO STREAM. */
public final class InfoCommand {
    private static final int COMMON_FIELDS = 7;
    private static final long DEFAULT_COUNT = 10;

    private InfoCommand() {}

    public static Outcome xinfo(final Request request, final CommandContext context) {
        if (!Keyword.STREAM.isAt(request, 1)) {
            return context.fail("ERR unknown subcommand '" + request.echo(1) + "'. Only XINFO STREAM is supported.");
        }
        if (request.argumentCount() == 2) {
            return context.fail("ERR wrong number of arguments for 'xinfo|stream' command");
        }
        final Streams streams = context.log().streams();
        final Outcome refusal = StreamChecks.read(request, context);
        if (refusal != null) {
            return refusal;
        }
        if (!streams.reader().maySeek()) {
            return context.retryIn(1);
        }
        // Redis looks for the stream before it checks the options.
        final String error = StreamChecks.select(request, 2, streams) ? optionsError(request) : Arguments.NO_SUCH_KEY;
        if (error != null) {
            return StreamRead.send(new ReplyPlan().add(replies -> replies.error(error)), context);
        }
        if (request.argumentCount() == 3) {
            return StreamRead.send(summary(streams), context);
        }
        final long count = request.argumentCount() == 6 ? Arguments.integer(request, 5) : DEFAULT_COUNT;
        return StreamRead.send(full(streams, count < 0 ? DEFAULT_COUNT : count == 0 ? Long.MAX_VALUE : count), context);
    }

    private static @Nullable String optionsError(final Request request) {
        final int words = request.argumentCount();
        if (words == 3 || (words == 4 && Keyword.FULL.isAt(request, 3))) {
            return null;
        }
        if (words != 6 || !Keyword.FULL.isAt(request, 3) || !Keyword.COUNT.isAt(request, 4)) {
            return "ERR unknown subcommand or wrong number of arguments for '" + request.echo(1) + "'. Try XINFO HELP.";
        }
        return Arguments.integer(request, 5) == Arguments.NOT_AN_INTEGER ? Arguments.INVALID_INTEGER : null;
    }

    private static ReplyPlan summary(final Streams streams) {
        final ReplyPlan plan = common(streams, 3).add(replies -> field(replies, "groups", 0));
        final byte[] snapshot = streams.tree().snapshot();
        for (final boolean isLast : new boolean[] {false, true}) {
            plan.add(replies -> replies.bulk(isLast ? "last-entry" : "first-entry"));
            if (streams.row().length() == 0) {
                plan.add(Replies::nullBulk);
            } else {
                plan.addMessages(MessageRange.single(snapshot, isLast));
            }
        }
        return plan;
    }

    private static ReplyPlan full(final Streams streams, final long count) {
        return common(streams, 2)
                .add(replies -> replies.bulk("entries"))
                .addMessages(new MessageRange(
                        streams.tree().snapshot(), MessageRange.LOWEST, MessageRange.HIGHEST, count, false))
                .add(replies -> {
                    replies.bulk("groups");
                    replies.arrayHeader(0);
                });
    }

    private static ReplyPlan common(final Streams streams, final int furtherFields) {
        final StreamRow stream = streams.row();
        final long length = stream.length();
        final long entriesAdded = stream.entriesAdded();
        final String last = stream.lastId().toString();
        final String maxDeleted = stream.maxDeletedId().toString();
        final String first = firstId(streams.tree()).toString();
        return new ReplyPlan().add(replies -> {
            replies.mapHeader(COMMON_FIELDS + furtherFields);
            field(replies, "length", length);
            // There is no radix tree. These are the values of a small stream in Redis.
            field(replies, "radix-tree-keys", length == 0 ? 0 : 1);
            field(replies, "radix-tree-nodes", length == 0 ? 1 : 2);
            field(replies, "last-generated-id", last);
            field(replies, "max-deleted-entry-id", maxDeleted);
            field(replies, "entries-added", entriesAdded);
            field(replies, "recorded-first-entry-id", first);
        });
    }

    private static StreamId firstId(final StreamTree tree) {
        if (tree.first() == tree.end()) {
            return MessageRange.LOWEST;
        }
        tree.find(tree.first());
        return tree.id();
    }

    private static void field(final Replies replies, final String name, final long value) {
        replies.bulk(name);
        replies.integer(value);
    }

    private static void field(final Replies replies, final String name, final String value) {
        replies.bulk(name);
        replies.bulk(value);
    }
}
