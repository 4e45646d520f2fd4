package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Replies;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.request.Subcommands;
import io.quorumlog.request.reply.GroupLag;
import io.quorumlog.request.reply.MessageRange;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.stream.index.StreamTree;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** XINFO. */
public final class InfoCommand implements Handler {
    private static final int COMMON_FIELDS = 7;
    private static final long DEFAULT_COUNT = 10;

    private static final String HELP = """
            XINFO STREAM key [FULL [COUNT n]]
                Describes a stream. FULL adds its messages, groups and consumers, with n entries per list (0: all).
            XINFO GROUPS key
                Lists a stream's consumer groups, with their pending messages and lag.
            XINFO CONSUMERS key group
                Lists a group's consumers.
            XINFO CONFIG key [group]
                Returns a stream's settings from XCFGSET, or a group's policy.
            XINFO LAG key id
                Counts the messages after an ID, which is the lag of a group that is reset to it.
            XINFO WAITING key [group [FULL]]
                Tells why messages wait: for their time under SCHEDULE, or in a group for their ORDERBY key or MAXPENDING.
                FULL also counts the group's messages by their state, and tells whether it is paused or has a rate limit.
            XINFO PENDING key group start count [state ...]
                Lists pending messages as XPENDING does, and adds the state of each and the time of its next attempt.
            XINFO JOBS key group start count [state ...] [FULL]
                Does the same on the leader, and adds how long each has been running, and its last reason of XNACK. FULL adds the ATTEMPTS of that XNACK.
            XINFO REASONS key group count
                Lists the distinct reasons of XNACK, and how many failure records have each.
            XINFO FAILURES key group [id]
                Lists the latest reasons of XNACK, or all failed attempts of one job with their workers, times and stacks.
            XINFO ACTIVITY key group
                Counts added, finished and failed messages. The leader counts the last two from the first such request on.
            XINFO SCHEDULED key count [CURSOR cursor] [FULL] | KEY value [FULL]
                Lists the IDs and times of the next scheduled messages, up to 100, in the order in which they move, or finds one by its key. FULL adds the skipped runs.
            """;

    /** The reply of XINFO WAITING. It is made while reads may wait, because they can evict each other from the caches. */
    private @Nullable ReplyPlan waiting;

    private Map<Long, Long> backlogLags = Map.of();
    private @Nullable ScheduledInfo scheduled;
    private final StreamId pendingFrom = new StreamId();
    private long pendingCount;
    private final Set<PendingState> wantedStates = EnumSet.noneOf(PendingState.class);

    /** Null unless it is XINFO JOBS. */
    private @Nullable JobDetails details;

    private final FailureInfo failures;
    private int summaryCount;

    public InfoCommand(final FailureInfo.Jobs jobs) {
        failures = new FailureInfo(jobs);
    }

    @Override
    public void parse(final ArgumentCursor arguments) {
        if (Keyword.SCHEDULED.isAt(arguments.request(), 1)) {
            scheduled = new ScheduledInfo(arguments);
        } else if (listsPending(arguments.request())) {
            parsePending(arguments);
        } else if (FailureSummary.isRequested(arguments.request())) {
            summaryCount = FailureSummary.parseCount(arguments);
        }
    }

    private static boolean listsPending(final Request request) {
        return Keyword.PENDING.isAt(request, 1) || Keyword.JOBS.isAt(request, 1);
    }

    private void parsePending(final ArgumentCursor arguments) {
        pendingFrom.set(arguments.at(4).bound(true));
        pendingCount = arguments.number("count", 1, Long.MAX_VALUE);
        final List<PendingState> states = List.of(PendingState.values());
        final List<String> names = states.stream().map(PendingState::text).toList();
        details = Keyword.JOBS.isAt(arguments.request(), 1) ? JobDetails.SHORT : null;
        while (arguments.hasNext()) {
            if (details != null && arguments.accept(Keyword.FULL)) {
                details = JobDetails.FULL;
                continue;
            }
            final int state =
                    names.indexOf(arguments.request().echo(arguments.skip()).toLowerCase(Locale.ROOT));
            if (state < 0) {
                arguments.fail("ERR a state must be one of " + String.join(", ", names));
            } else {
                wantedStates.add(states.get(state));
            }
        }
    }

    @Override
    public void authorize(final Request request, final StreamAccess access) {
        // A producer may check the settings that it relies on.
        access.requireEither(
                Keyword.CONFIG.isAt(request, 1) ? StreamRight.ADD : StreamRight.READ, StreamRight.READ, request);
    }

    @Override
    public Route route(final Request request) {
        return Keyword.HELP.isAt(request, 1) ? Route.LOCAL : Route.of(Command.XINFO);
    }

    @Override
    public boolean prefetch(final Request request, final Call call) {
        final Streams streams = call.streams();
        if (!streams.work().mayRead()) {
            return route(request) == Route.LOCAL;
        }
        if (Keyword.STREAM.isAt(request, 1) && Lookups.select(request, 2, streams)) {
            backlogLags = request.argumentCount() > 3 ? GroupInfo.backlogLags(streams) : Map.of();
            firstId(streams.tree());
        } else if (Keyword.GROUPS.isAt(request, 1) && Lookups.select(request, 2, streams)) {
            backlogLags = GroupInfo.backlogLags(streams);
        } else if (Keyword.WAITING.isAt(request, 1) && Lookups.select(request, 2, streams)) {
            waiting = WaitingInfo.describe(request, streams, call.newPlan());
        } else if (scheduled != null && Lookups.select(request, 2, streams)) {
            scheduled.read(call);
        } else if (FailureInfo.isRequested(request) && Lookups.select(request, 2, streams)) {
            failures.read(request, call);
        }
        return true;
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        if (route(request) == Route.LOCAL) {
            return Subcommands.help(HELP, result);
        }
        if (FailureSummary.isRequested(request)) {
            return result.blocking(new FailureSummary(request, summaryCount, call));
        }
        final Streams streams = call.streams();
        // Redis looks for the stream before it checks the options.
        if (!Lookups.select(request, 2, streams)) {
            return result.error(Errors.NO_SUCH_KEY);
        }
        if (FailureInfo.isRequested(request)) {
            return failures.reply(request, call, result);
        }
        if (Keyword.ACTIVITY.isAt(request, 1)) {
            return ActivityInfo.describe(request, call, result);
        }
        final ReplyPlan plan = call.newPlan();
        if (Keyword.CONSUMERS.isAt(request, 1)) {
            return Lookups.selectGroup(request, 3, streams)
                    ? new GroupInfo(streams, plan, backlogLags).consumers().asListing(result)
                    : result.error(Lookups.noGroup(request));
        }
        if (listsPending(request)) {
            return Lookups.selectGroup(request, 3, streams)
                    ? pending(call, plan, result)
                    : result.error(Lookups.noGroup(request));
        }
        if (Keyword.CONFIG.isAt(request, 1)) {
            return ConfigCommand.describe(request, streams, plan, result);
        }
        if (scheduled != null) {
            return scheduled.reply(plan, result);
        }
        if (Keyword.WAITING.isAt(request, 1)) {
            if (request.argumentCount() > WaitingInfo.OPTION && !Keyword.FULL.isAt(request, WaitingInfo.OPTION)) {
                return result.error(Subcommands.wrongOptions(request));
            }
            return waiting == null ? result.error(Lookups.noGroup(request)) : result.plan(waiting);
        }
        if (Keyword.LAG.isAt(request, 1)) {

            final ArgumentCursor arguments = call.arguments(request, 3);
            final StreamId after = arguments.id();
            final String error = arguments.error();
            if (error != null) {
                return result.error(error);
            }
            new GroupLag(streams.snapshot(), true, after.ms(), after.sequence()).addTo(plan);
            return result.plan(plan);
        }
        if (Keyword.GROUPS.isAt(request, 1)) {
            return new GroupInfo(streams, plan, backlogLags).groups().asListing(result);
        }
        final ArgumentCursor options = call.arguments(request, 3);
        final boolean isFull = options.accept(Keyword.FULL);
        final long count =
                isFull && options.remaining() == 2 && options.accept(Keyword.COUNT) ? options.integer() : DEFAULT_COUNT;
        final String error = options.hasNext() ? Subcommands.wrongOptions(request) : options.error();
        if (error != null) {
            return result.error(error);
        }
        final long most = count < 0 ? DEFAULT_COUNT : count == 0 ? Long.MAX_VALUE : count;
        return isFull ? full(most, streams, plan).asListing(result) : result.plan(summary(streams, plan));
    }

    private Result pending(final Call call, final ReplyPlan plan, final Result result) {
        final String refusal = details == null ? null : call.leaderOnlyError();
        if (refusal != null) {
            return result.error(refusal);
        }
        return new GroupInfo(call.streams(), plan, backlogLags)
                .states(pendingFrom, pendingCount, wantedStates, details, call.newPlan())
                .asListing(result);
    }

    private static ReplyPlan summary(final Streams streams, final ReplyPlan plan) {
        common(streams, 3, plan.replies);
        plan.replies.field("groups", streams.groups().count());
        final byte[] snapshot = streams.snapshot();
        for (final boolean isLast : new boolean[] {false, true}) {
            plan.replies.bulk(isLast ? "last-entry" : "first-entry");
            if (streams.row().length() == 0) {
                plan.replies.nullBulk();
            } else {
                MessageRange.single(snapshot, isLast).addTo(plan);
            }
        }
        return plan;
    }

    private ReplyPlan full(final long count, final Streams streams, final ReplyPlan plan) {
        common(streams, 2, plan.replies);
        plan.replies.bulk("entries");
        new MessageRange(streams.snapshot(), MessageRange.LOWEST, MessageRange.HIGHEST, count, false).addTo(plan);
        plan.replies.bulk("groups");
        return new GroupInfo(streams, plan, backlogLags).full(count);
    }

    private static void common(final Streams streams, final int furtherFields, final Replies replies) {
        final StreamRow stream = streams.row();
        replies.mapHeader(COMMON_FIELDS + furtherFields);
        replies.field("length", stream.length());
        // There is no radix tree. These are the values of a small stream in Redis.
        replies.field("radix-tree-keys", stream.length() == 0 ? 0 : 1);
        replies.field("radix-tree-nodes", stream.length() == 0 ? 1 : 2);
        replies.bulk("last-generated-id");
        replies.id(stream.lastId());
        replies.bulk("max-deleted-entry-id");
        replies.id(stream.maxDeletedId());
        replies.field("entries-added", stream.entriesAdded());
        replies.bulk("recorded-first-entry-id");
        replies.id(firstId(streams.tree()));
    }

    private static StreamId firstId(final StreamTree tree) {
        if (tree.first() == tree.end()) {
            return MessageRange.LOWEST;
        }
        tree.find(tree.first());
        return tree.id();
    }
}
