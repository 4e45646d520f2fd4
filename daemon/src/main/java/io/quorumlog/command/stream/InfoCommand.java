package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Replies;
import io.quorumlog.command.reply.MessageRange;
import io.quorumlog.command.stream.reply.ReplyPlan;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.stream.index.StreamTree;
import org.jspecify.annotations.Nullable;

/** XINFO. */
public final class InfoCommand {
    private static final int COMMON_FIELDS = 7;
    private static final long DEFAULT_COUNT = 10;

    private static final String HELP = """
            XINFO STREAM key [FULL [COUNT n]]
                Describes a stream. FULL adds its messages, groups and consumers, with n entries per list (0: all).
            XINFO GROUPS key
                Lists a stream's consumer groups, with their pending messages and lag.
            XINFO CONSUMERS key group
                Lists a group's consumers.
            """;

    private InfoCommand() {}

    public static Outcome xinfo(final Request request, final CommandContext context) {
        if (Keyword.HELP.isAt(request, 1)) {
            return Subcommands.help(HELP, request, context);
        }
        final String syntaxError = syntaxError(request);
        final Outcome refusal = syntaxError != null ? context.fail(syntaxError) : StreamChecks.read(request, context);
        if (refusal != null) {
            return refusal;
        }
        return context.log().streams().work().mayRead()
                ? StreamRead.send(plan(request, context), context)
                : context.retryIn(1);
    }

    private static ReplyPlan plan(final Request request, final CommandContext context) {
        final Streams streams = context.log().streams();
        // Redis looks for the stream before it checks the options.
        if (!StreamChecks.select(request, 2, streams)) {
            return ReplyPlan.error(Arguments.NO_SUCH_KEY);
        }
        if (Keyword.CONSUMERS.isAt(request, 1)) {
            return GroupChecks.selectGroup(request, 3, streams)
                    ? new GroupInfo(context).consumers().addTo(new ReplyPlan())
                    : ReplyPlan.error(GroupChecks.noGroup(request));
        }
        if (Keyword.GROUPS.isAt(request, 1)) {
            return new GroupInfo(context).groups().addTo(new ReplyPlan());
        }
        final String error = optionsError(request);
        if (error != null || request.argumentCount() == 3) {
            return error != null ? ReplyPlan.error(error) : summary(streams);
        }
        final long count = request.argumentCount() == 6 ? Arguments.integer(request, 5) : DEFAULT_COUNT;
        final long most = count < 0 ? DEFAULT_COUNT : count == 0 ? Long.MAX_VALUE : count;
        return full(most, context);
    }

    static @Nullable String syntaxError(final Request request) {
        final int words = request.argumentCount();
        final boolean isComplete;
        if (Keyword.STREAM.isAt(request, 1)) {
            isComplete = words >= 3;
        } else if (Keyword.GROUPS.isAt(request, 1)) {
            isComplete = words == 3;
        } else if (Keyword.CONSUMERS.isAt(request, 1)) {
            isComplete = words == 4;
        } else {
            return Subcommands.unknown(request);
        }
        return isComplete ? null : Subcommands.wrongCount(request);
    }

    private static @Nullable String optionsError(final Request request) {
        final int words = request.argumentCount();
        if (words == 3 || (words == 4 && Keyword.FULL.isAt(request, 3))) {
            return null;
        }
        if (words != 6 || !Keyword.FULL.isAt(request, 3) || !Keyword.COUNT.isAt(request, 4)) {
            return Subcommands.wrongOptions(request);
        }
        return Arguments.integer(request, 5) == Arguments.NOT_AN_INTEGER ? Arguments.INVALID_INTEGER : null;
    }

    private static ReplyPlan summary(final Streams streams) {
        final int groups = streams.groups().count();
        final ReplyPlan plan = common(streams, 3).add(replies -> field(replies, "groups", groups));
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

    private static ReplyPlan full(final long count, final CommandContext context) {
        final Streams streams = context.log().streams();
        final ReplyPlan plan = common(streams, 2)
                .add(replies -> replies.bulk("entries"))
                .addMessages(new MessageRange(
                        streams.tree().snapshot(), MessageRange.LOWEST, MessageRange.HIGHEST, count, false))
                .add(replies -> replies.bulk("groups"));
        return new GroupInfo(context).full(count).addTo(plan);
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
