package io.quorumlog.command.queue;

import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.stream.PolicyOptions;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Prerequisite;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.request.Subcommands;
import io.quorumlog.stream.group.Groups;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** XQUEUE. It only reads. Its transaction runs the planned commands before it, with their own rights and checks. */
public final class QueueCommand implements Handler {
    private static final String HELP = """
            XQUEUE OPEN queue [GROUP name] [MINDELIVER n] [ONDEAD id|$]
                Returns the group and the policy of an existing queue. MINDELIVER raises a lower MAXDELIVER.
            XQUEUE DECLARE queue [option value ...]
                Creates what is missing, and adds ORDERBY, MAXPENDING and RATE if the queue lacks them.
            XQUEUE UPDATE queue [option value ...]
                Like DECLARE, and also overwrites REDELIVER, BACKOFF, MAXDELIVER and KEEPLAST.
            XQUEUE SET queue [option value ...]
                Overwrites every given option. ORDERBY, MAXPENDING, UNORDERED, RATE and KEEPLAST accept OFF,
                and TRIMACKED accepts ON.
            The options are GROUP name, REDELIVER ms, BACKOFF ms, MAXDELIVER n, MINDELIVER n, MAXPENDING n, UNORDERED 1,
                ORDERBY field, RATE n RATE-MS ms, TRIMACKED n, KEEPLAST n, SCHEDULED 1, DELAYSTREAM key, TRACKED 1,
                JOBS-MAXAGE ms and ONDEAD id|$.
            A request that changes something must be the only command between MULTI and EXEC.
            """;

    /** Null for HELP. */
    private @Nullable Declaration declaration;

    /** The plan whose commands the transaction runs; null if the request is not alone in one. */
    private @Nullable Plan executed;

    @Override
    public void parse(final ArgumentCursor arguments) {
        declaration = Subcommands.name(arguments.request()).equals("HELP") ? null : new Declaration(arguments);
    }

    @Override
    public void authorize(final Request request, final StreamAccess access) {
        final boolean opens = declaration != null && declaration.mode == Mode.OPEN;
        access.requireEither(opens ? StreamRight.READ : StreamRight.ADD, StreamRight.READ, request);
    }

    /** A node that forwards the request can't know the plan, so it assumes the largest one. */
    @Override
    public void authorizeChange(final Request request, final StreamAccess access) {
        if (declaration == null) {
            return;
        }
        final String queue = declaration.queue;
        final String delays = declaration.value(Option.DELAYSTREAM, queue);
        List.of(queue, Names.schedule(queue), Names.deadLetters(queue), Names.outcomes(queue), delays)
                .forEach(stream -> access.require(StreamRight.MANAGE, Names.buffer(stream)));
    }

    @Override
    public Route route(final Request request) {
        return declaration == null ? Route.LOCAL : Route.FRESH_READ;
    }

    @Override
    public boolean guardsTransaction(final Request request) {
        return true;
    }

    @Override
    public List<Prerequisite> prerequisites(final Call call) {
        if (declaration == null) {
            return List.of();
        }
        executed = new QueuePlanner(declaration, new StoredQueues(call)).plan();
        return executed.error == null ? executed.commands : List.of();
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        final Declaration wanted = declaration;
        if (wanted == null) {
            return Subcommands.help(HELP, result);
        }
        final Plan plan = executed == null ? new QueuePlanner(wanted, new StoredQueues(call)).plan() : executed;
        plan.require(
                executed != null || plan.commands.isEmpty(),
                "ERR XQUEUE would change the queue " + Names.quoted(wanted.queue)
                        + ", so send it as the only command between MULTI and EXEC");
        return plan.error == null ? result.plan(reply(wanted, plan, call)) : result.error(plan.error);
    }

    private static ReplyPlan reply(final Declaration wanted, final Plan plan, final Call call) {
        final ReplyPlan reply = call.newPlan();
        final Replies replies = reply.replies;
        final String group = plan.group;
        final boolean hasOnDead = wanted.has(Option.ONDEAD);
        replies.mapHeader(2 + (group == null ? 0 : 2) + (hasOnDead ? 1 : 0));
        writeRows("commands", plan.commands.stream().map(Prerequisite::words).toList(), replies);
        writeRows("differences", plan.differences, replies);
        if (group != null) {
            replies.bulk("group");
            replies.bulk(Names.bytes(group));
            writePolicy("policy", wanted.queue, group, call, replies);
        }
        if (hasOnDead) {
            writePolicy("ondead-policy", Names.deadLetters(wanted.queue), Names.ON_DEAD_PREFIX + group, call, replies);
        }
        return reply;
    }

    private static void writeRows(final String key, final List<List<String>> rows, final Replies replies) {
        replies.bulk(key);
        replies.arrayHeader(rows.size());
        for (final List<String> row : rows) {
            replies.arrayHeader(row.size());
            row.forEach(word -> replies.bulk(Names.bytes(word)));
        }
    }

    private static void writePolicy(
            final String key, final String stream, final String group, final Call call, final Replies replies) {
        final Groups selected = new StoredQueues(call).group(stream, group);
        replies.bulk(key);
        if (selected == null) {
            replies.nullBulk(); // The stream has expired since the plan was made.
        } else {
            PolicyOptions.describe(selected).write(replies);
        }
    }
}
