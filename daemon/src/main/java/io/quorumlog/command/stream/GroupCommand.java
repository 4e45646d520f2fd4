package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.stream.reply.WriteReply;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.index.StreamId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** XGROUP. An instance holds one request's arguments. The checks are in the order of Redis, so the same error wins. */
public final class GroupCommand {
    private static final String HELP = """
            XGROUP CREATE key group id|$ [MKSTREAM] [ENTRIESREAD n]
                Creates a group that gets the messages after an ID. MKSTREAM also creates the stream.
            XGROUP SETID key group id|$ [ENTRIESREAD n]
                Makes the group continue after an ID.
            XGROUP DESTROY key group
                Deletes a group with its consumers and pending messages.
            XGROUP CREATECONSUMER key group consumer
                Adds a consumer, as its first read would.
            XGROUP DELCONSUMER key group consumer
                Deletes a consumer. Its pending messages are not delivered again.
            """;

    private static final String NO_STREAM =
            "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you"
                    + " may want to use the MKSTREAM option to create an empty stream automatically.";

    private static final List<Keyword> SUBCOMMANDS =
            List.of(Keyword.CREATE, Keyword.SETID, Keyword.DESTROY, Keyword.CREATECONSUMER, Keyword.DELCONSUMER);

    // Positions of arguments.
    private static final int KEY = 2;
    private static final int GROUP = 3;
    private static final int ID = 4;
    private static final int CONSUMER = 4;
    private static final int OPTIONS = 5;

    private final Request request;
    private final CommandContext context;
    private final Streams streams;
    private final Groups groups;
    private final GroupWriter writer;
    private final StreamId id = new StreamId();
    private boolean makesStream;
    private long entriesRead = GroupRow.UNKNOWN_ENTRIES_READ;

    private GroupCommand(final Request request, final CommandContext context) {
        this.request = request;
        this.context = context;
        streams = context.log().streams();
        groups = streams.groups();
        writer = groups.writer();
    }

    public static Outcome xgroup(final Request request, final CommandContext context) {
        for (final Keyword subcommand : SUBCOMMANDS) {
            if (subcommand.isAt(request, 1)) {
                return new GroupCommand(request, context).run(subcommand);
            }
        }
        return Keyword.HELP.isAt(request, 1)
                ? Subcommands.help(HELP, request, context)
                : context.fail(Subcommands.unknown(request));
    }

    /** The error for an unknown subcommand or a wrong number of arguments; otherwise null. */
    static @Nullable String syntaxError(final Request request) {
        for (final Keyword subcommand : SUBCOMMANDS) {
            if (subcommand.isAt(request, 1)) {
                return takes(subcommand, request.argumentCount()) ? null : Subcommands.wrongCount(request);
            }
        }
        return Subcommands.unknown(request);
    }

    private static boolean takes(final Keyword subcommand, final int words) {
        final boolean hasOptions = subcommand == Keyword.CREATE || subcommand == Keyword.SETID;
        return hasOptions ? words >= OPTIONS : words == (subcommand == Keyword.DESTROY ? GROUP : CONSUMER) + 1;
    }

    private Outcome run(final Keyword subcommand) {
        final String error = parse(subcommand);
        final Parts parts = Parts.of(context);
        final Outcome refusal = error != null ? context.fail(error) : parts.begin(request, context);
        if (refusal != null) {
            return refusal;
        }
        final boolean hasStream = StreamChecks.select(request, KEY, streams);
        final boolean hasGroup = hasStream && GroupChecks.selectGroup(request, GROUP, streams);
        if (!hasGroup && parts.hasChanged()) {
            return parts.endOfGroup(false, 0, true, context);
        }
        if (!hasStream && !makesStream) {
            return WriteReply.refuse(NO_STREAM, context);
        }
        if (subcommand == Keyword.CREATE) {
            return create(hasStream, hasGroup);
        }
        if (!hasGroup) {
            return subcommand == Keyword.DESTROY
                    ? WriteReply.unchanged(context)
                    : WriteReply.refuse(GroupChecks.noGroup(request), context);
        }
        return switch (subcommand) {
            case SETID -> setId();
            case DESTROY -> destroy();
            case CREATECONSUMER -> createConsumer();
            default -> deleteConsumer(parts);
        };
    }

    private @Nullable String parse(final Keyword subcommand) {
        final int words = request.argumentCount();
        if (!takes(subcommand, words)) {
            return Subcommands.wrongCount(request);
        }
        for (int at = OPTIONS; at < words; at++) {
            if (subcommand == Keyword.CREATE && Keyword.MKSTREAM.isAt(request, at)) {
                makesStream = true;
            } else if (Keyword.ENTRIESREAD.hasValueAt(request, at)) {
                entriesRead = Arguments.integer(request, ++at);
                if (entriesRead < GroupRow.UNKNOWN_ENTRIES_READ) {
                    return entriesRead == Arguments.NOT_AN_INTEGER
                            ? Arguments.INVALID_INTEGER
                            : "ERR value for ENTRIESREAD must be positive or -1";
                }
            } else {
                return Subcommands.wrongOptions(request);
            }
        }
        if (subcommand == Keyword.CREATE) {
            final String error = Arguments.nameError(request, KEY);
            return error != null ? error : GroupChecks.nameError("group", request, GROUP);
        }
        return subcommand == Keyword.CREATECONSUMER ? GroupChecks.nameError("consumer", request, CONSUMER) : null;
    }

    /** Sets {@link #id}, or returns the error. */
    private @Nullable String parseId(final int mostOptionWords) {
        if (request.argumentCount() > OPTIONS + mostOptionWords) {
            return Subcommands.wrongOptions(request);
        }
        if (Arguments.is(request, ID, '$')) {
            id.set(streams.row().lastId());
            return null;
        }
        return Arguments.id(request, ID, id) ? null : Arguments.INVALID_ID;
    }

    private Outcome create(final boolean hasStream, final boolean hasGroup) {
        String error = parseId(3);
        if (error == null) {
            error = hasGroup ? "BUSYGROUP Consumer Group name already exists" : GroupChecks.tableError(streams, true);
        }
        if (error != null) {
            return WriteReply.refuse(error, context);
        }
        if (!writer.reserve(GroupWriter.createBytes())) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        if (!hasStream) {
            writer.createStream();
            streams.writer().store();
        }
        writer.create(request.buffer(), request.argumentOffset(GROUP), request.argumentLength(GROUP));
        writer.moveTo(id, entriesRead);
        return store(WriteReply.OK);
    }

    private Outcome setId() {
        String error = parseId(2);
        // Unlike CREATE, it also takes - and +.
        if (Arguments.INVALID_ID.equals(error) && request.argumentLength(ID) == 1) {
            error = RangeCommands.bound(request, ID, true, id);
        }
        if (error != null) {
            return WriteReply.refuse(error, context);
        }
        if (!writer.reserve(GroupWriter.changeBytes(0))) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        writer.moveTo(id, entriesRead);
        return store(WriteReply.OK);
    }

    private Outcome destroy() {
        if (!writer.reserve(GroupWriter.changeBytes(0))) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        writer.destroy();
        context.node().blockedReaders().onChange(request.argumentBytes(KEY));
        return WriteReply.INTEGER.queue(streams.writer().endBatch(), 1, 0, context);
    }

    private Outcome createConsumer() {
        if (GroupChecks.selectConsumer(request, CONSUMER, streams)) {
            return WriteReply.unchanged(context);
        }
        final String error = GroupChecks.tableError(streams, true);
        if (error != null) {
            return WriteReply.refuse(error, context);
        }
        if (!writer.reserve(GroupWriter.changeBytes(0))) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        writer.activateConsumer(groups.nowMs());
        return store(WriteReply.INTEGER);
    }

    private Outcome deleteConsumer(final Parts parts) {
        if (!GroupChecks.selectConsumer(request, CONSUMER, streams)) {
            return parts.endOfGroup(false, 0, true, context);
        }
        final long before = groups.consumer().pending();
        if (!writer.reserve(GroupWriter.deleteConsumerBytes(before))) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        final boolean isDeleted = writer.deleteConsumer();
        return parts.endOfGroup(true, before - groups.consumer().pending(), isDeleted, context);
    }

    private Outcome store(final WriteReply reply) {
        writer.store();
        return reply.queue(streams.writer().endBatch(), 1, 0, context);
    }
}
