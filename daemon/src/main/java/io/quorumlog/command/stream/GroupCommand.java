package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Parts;
import io.quorumlog.request.Result;
import io.quorumlog.request.Route;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.request.Subcommands;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.group.ConsumerRow;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.queue.WaitingSkip;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** XGROUP. An instance holds one request's arguments. The checks are in the order of Redis, so the same error wins. */
public final class GroupCommand implements Handler {
    private static final String HELP = """
            XGROUP CREATE key group id|$ [MKSTREAM] [ENTRIESREAD n]
                Creates a group that gets the messages after an ID. MKSTREAM also creates the stream.
            XGROUP SETID key group id|$ [ENTRIESREAD n]
                Makes the group continue after an ID. $ also skips the messages that wait for their ORDERBY key.
            XGROUP DESTROY key group
                Deletes a group with its consumers and pending messages.
            XGROUP CREATECONSUMER key group consumer
                Adds a consumer, as its first read would.
            XGROUP DELCONSUMER key group consumer
                Deletes a consumer. Its pending messages are delivered again only under a policy with REDELIVER.
            XGROUP POLICY key group [OFF | [REDELIVER ms [BACKOFF max-ms] [MAXPENDING n [UNORDERED]] [ORDERBY field]] [MAXDELIVER n DEADLETTER key]]
                Returns or replaces the policy for messages that are not acknowledged.
            XGROUP PAUSE key group
                Stops deliveries and claims. Consumers can still finish their pending messages.
            XGROUP RESUME key group
                Ends a pause.
            XGROUP RATE key group n ms | OFF
                Lets the group deliver at most n messages in any span of that many milliseconds.
            """;

    private static final String NO_STREAM =
            "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you"
                    + " may want to use the MKSTREAM option to create an empty stream automatically.";

    // Positions of arguments.
    private static final int KEY = 2;
    private static final int GROUP = 3;
    private static final int ID = 4;
    private static final int CONSUMER = 4;
    private static final int OPTIONS = 5;

    private final StreamId id = new StreamId();
    private String subcommand = "";
    private boolean makesStream;
    private boolean isAtEnd;
    private boolean hasEntriesRead;
    private long entriesRead = GroupRow.UNKNOWN_ENTRIES_READ;
    private @Nullable String idError;
    private @Nullable PolicyOptions policy;
    private @Nullable RateOptions rate;

    @Override
    public void parse(final ArgumentCursor arguments) {
        subcommand = Subcommands.name(arguments.request());
        if (subcommand.equals("POLICY")) {
            policy = new PolicyOptions(arguments);
            return;
        }
        if (subcommand.equals("RATE")) {
            rate = new RateOptions(arguments);
            return;
        }
        final boolean isCreate = subcommand.equals("CREATE");
        for (arguments.at(OPTIONS); arguments.hasNext(); ) {
            if (isCreate && arguments.accept(Keyword.MKSTREAM)) {
                makesStream = true;
            } else if (arguments.accept(Keyword.ENTRIESREAD, 1)) {
                hasEntriesRead = true;
                entriesRead = arguments.atLeast(
                        GroupRow.UNKNOWN_ENTRIES_READ, "ERR value for ENTRIESREAD must be positive or -1");
            } else {
                arguments.fail(Subcommands.wrongOptions(arguments.request()));
            }
        }
        if (isCreate) {
            arguments.checkName("stream", KEY, MessageEntry.MAX_NAME_LENGTH);
            arguments.checkName("group", GROUP, Groups.MAX_NAME_LENGTH);
        } else if (subcommand.equals("CREATECONSUMER")) {
            arguments.checkName("consumer", CONSUMER, Groups.MAX_NAME_LENGTH);
        }
        if (arguments.error() == null && (isCreate || subcommand.equals("SETID"))) {
            parseId(arguments.at(ID), isCreate);
        }
    }

    private void parseId(final ArgumentCursor arguments, final boolean isCreate) {
        final Request request = arguments.request();
        arguments.require(request.argumentCount() <= OPTIONS + (isCreate ? 3 : 2), Subcommands.wrongOptions(request));
        isAtEnd = arguments.accept('$');
        if (!isAtEnd) {
            // Unlike CREATE, SETID also takes - and +.
            id.set(!isCreate && request.argumentLength(ID) == 1 ? arguments.bound(true) : arguments.id());
        }
        idError = arguments.deferError();
    }

    @Override
    public void authorize(final Request request, final StreamAccess access) {
        if (policy != null) {
            policy.authorize(request, access);
            return;
        }
        if (rate != null) {
            access.requireForRepeat(request);
            return;
        }
        final boolean isForWorkers =
                Set.of("CREATE", "CREATECONSUMER", "DELCONSUMER").contains(subcommand);
        access.require(isForWorkers ? StreamRight.CONSUME : StreamRight.MANAGE, request);
    }

    @Override
    public void authorizeChange(final Request request, final StreamAccess access) {
        if (policy != null) {
            policy.authorizeChange(request, access);
        } else if (rate != null) {
            access.require(StreamRight.MANAGE, request);
        }
    }

    @Override
    public Route route(final Request request) {
        return subcommand.equals("HELP") ? Route.LOCAL : Route.of(Command.XGROUP);
    }

    @Override
    public boolean prefetch(final Request request, final Call call) {
        if (!id.isZero() && Lookups.select(request, KEY, call.streams())) {
            call.streams().tree().countAfter(id);
        }
        return true;
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        if (subcommand.equals("HELP")) {
            return Subcommands.help(HELP, result);
        }
        final Streams streams = call.streams();
        final boolean hasStream = Lookups.select(request, KEY, streams);
        final boolean hasGroup = hasStream && Lookups.selectGroup(request, GROUP, streams);
        final boolean changesSetting = (policy != null && policy.changes(request, hasGroup, streams.groups()))
                || (rate != null && !(hasGroup && rate.isCurrent(streams.groups())));
        final CommandError denial = changesSetting ? call.changeDenial(this, request) : null;
        if (denial != null) {
            return result.error(call.refused(denial));
        }
        if (!hasGroup && call.parts().changedParts() > 0) {
            return subcommand.equals("SETID") ? result.ok() : call.parts().end(0, true, result);
        }
        if (!hasStream && !makesStream) {
            return result.error(NO_STREAM);
        }
        if (!hasGroup && !subcommand.equals("CREATE")) {
            return subcommand.equals("DESTROY") ? result.integer(0) : result.error(Lookups.noGroup(request));
        }
        if (policy != null) {
            return policy.apply(request, call, result);
        }
        if (rate != null) {
            return rate.apply(request, call, result);
        }
        if (idError != null) {
            return result.error(idError);
        }
        id.set(isAtEnd ? streams.row().lastId() : id);
        return switch (subcommand) {
            case "CREATE" ->
                hasGroup
                        ? result.error("BUSYGROUP Consumer Group name already exists")
                        : create(request, hasStream, call, result);
            case "SETID" -> {
                call.wakeReaders(request.argumentBytes(KEY));
                yield isAtEnd && streams.groups().row().policy().isOrdered()
                        ? skipToEnd(request, call, result)
                        : move(request, call, result);
            }
            case "DESTROY" -> {
                call.wakeReaders(request.argumentBytes(KEY));
                yield result.integer(1)
                        .changed(Lookups.audited(streams.operations().destroyGroup(), request, call));
            }
            case "PAUSE", "RESUME" -> setPaused(subcommand.equals("PAUSE"), request, call, result);
            case "CREATECONSUMER" -> createConsumer(request, streams, result);
            default -> deleteConsumer(request, call, result);
        };
    }

    private static Result setPaused(final boolean pauses, final Request request, final Call call, final Result result) {
        if (call.streams().groups().row().isPaused() == pauses) {
            return result.integer(0);
        }
        call.wakeReaders(request.argumentBytes(KEY));
        return result.integer(1)
                .changed(Lookups.audited(call.streams().operations().setPaused(pauses), request, call));
    }

    private Result move(final Request request, final Call call, final Result result) {
        final StreamId from = call.streams().groups().row().lastId().copy();
        final boolean isMoved = call.streams().operations().moveGroup(id, entriesRead);
        return result.ok().changed(Lookups.audited(recordSkip(isMoved, from, call), request, call));
    }

    private Result skipToEnd(final Request request, final Call call, final Result result) {
        final Parts parts = call.parts();
        final WaitingSkip skip = new WaitingSkip(call.streams(), parts.lastId());
        final StreamId from = call.streams().groups().row().lastId().copy();
        if (!recordSkip(skip.apply(entriesRead, hasEntriesRead, parts.total()), from, call)) {
            return result.changed(false);
        }
        if (!skip.isLast()) {
            return parts.end(skip.skipped(), false, result.changes(1));
        }
        call.audit(
                request,
                1,
                request.argumentCount(),
                " (skipped " + (parts.total() + skip.skipped()) + " messages that waited for their key)");
        return result.ok().changed(true);
    }

    private Result create(final Request request, final boolean hasStream, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (hasStream && streams.schedules().isOn()) {
            return result.error(
                    "ERR a group would get this stream's scheduled messages early; create it on the target of SCHEDULE");
        }
        // An import creates an empty stream with a nameless group, and sets SCHEDULE last.
        if (!hasStream
                && request.argumentLength(GROUP) > 0
                && streams.savedSchedules().exists()) {
            final String key = Lookups.text(request.argumentBytes(KEY));
            return result.error(
                    "ERR the deleted stream '" + key + "' still has its SCHEDULE, so a group would get its messages"
                            + " early; create the group on the target, or first send XCFGSET " + key + " SCHEDULE OFF");
        }
        CommandError error = hasStream ? null : Lookups.tableError(streams, TableRoom.Use.STREAM);
        error = error == null ? Lookups.tableError(streams, TableRoom.Use.GROUP) : error;
        final UnsafeBuffer name = new UnsafeBuffer(request.argumentBytes(GROUP));
        if (error != null) {
            return result.error(error);
        }
        final boolean isCreated = streams.operations().createGroup(name, !hasStream, id, entriesRead);
        return result.ok().changed(recordSkip(isCreated, new StreamId(), call));
    }

    /** Returns whether the change was accepted. ENTRIESREAD says that the group has received the earlier messages. */
    private boolean recordSkip(final boolean isAccepted, final StreamId from, final Call call) {
        if (isAccepted) {
            final boolean skips = !hasEntriesRead && call.streams().row().length() > 0;
            call.streams().groups().skipped().onMoved(from, skips ? call.client() : null);
        }
        return isAccepted;
    }

    private static Result createConsumer(final Request request, final Streams streams, final Result result) {
        if (Lookups.selectConsumer(request, CONSUMER, streams)) {
            return result.integer(0);
        }
        final CommandError error = Lookups.tableError(streams, TableRoom.Use.CONSUMER);
        return error != null
                ? result.error(error)
                : result.integer(1).changed(streams.operations().touchConsumer());
    }

    private static Result deleteConsumer(final Request request, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (!Lookups.selectConsumer(request, CONSUMER, streams)) {
            return call.parts().end(0, true, result);
        }
        final ConsumerRow consumer = streams.groups().consumer();
        final long before = consumer.pending();
        call.wakeReaders(request.argumentBytes(KEY));
        return streams.operations().deleteConsumer()
                ? call.parts().end(before - consumer.pending(), consumer.pending() == 0, result.changes(1))
                : result.changed(false);
    }
}
