package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Outcome;
import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;
import io.quorumlog.request.StreamAccess;
import io.quorumlog.request.Value;
import io.quorumlog.stream.Removal;
import io.quorumlog.stream.Schedule;
import io.quorumlog.stream.StreamOperations;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.index.StreamId;
import java.util.Arrays;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** XADD. It allocates only for an error, a duplicate, a suspended schedule or a {@link ScheduledMessage}. */
public final class AddCommand implements Handler, StreamOperations.NewMessage {

    private static final String NOT_RISING =
            "ERR The ID specified in XADD is equal or smaller than the target stream top item";
    private static final int CR_LF_LENGTH = 2;

    private enum Generated {
        NOTHING,
        SEQUENCE,
        ALL
    }

    private final TrimOptions trim = new TrimOptions();
    private final StreamId id = new StreamId();
    private final StreamId expectedLast = new StreamId();
    private Generated generated = Generated.ALL;
    private boolean isConditional;

    /** Whether it has IFLAST and a complete ID, as each message of an import has. */
    private boolean isImport;

    private boolean mayCreate;
    private boolean hasTwoKeyOptions;
    private int firstField;
    private DiskUse diskUse = DiskUse.MESSAGES;
    private TableRoom.Use tableUse = TableRoom.Use.MESSAGE;

    /** EARLIEST, NOKEY or null. */
    private @Nullable Keyword keyOption;

    // What prefetch has found.
    private boolean isExisting;
    private @Nullable ScheduledMessage planned;

    /** The position of IDMP or IDMPAUTO; 0 if there is none. */
    private int idmpAt;

    /** Created on first use, because it loads the JDK's digests. */
    private @Nullable IdmpOptions idmp;

    private Request request = Request.ofLine(new byte[0]);

    @Override
    public void parse(final ArgumentCursor arguments) {
        request = arguments.request();
        trim.reset();
        isConditional = false;
        mayCreate = true;
        diskUse = DiskUse.MESSAGES;
        tableUse = TableRoom.Use.MESSAGE;
        keyOption = null;
        idmpAt = 0;
        generated = Generated.ALL;
        arguments.skip();
        while (arguments.hasNext() && !arguments.accept('*')) {
            if (!acceptOption(arguments)) {
                generated = arguments.acceptOpenId(id) ? Generated.SEQUENCE : Generated.NOTHING;
                arguments.require(generated == Generated.SEQUENCE || arguments.acceptId(id), Errors.INVALID_ID);
                arguments.require(
                        idmpAt == 0, "ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
                break;
            }
        }
        firstField = arguments.position();
        isImport = isConditional && generated == Generated.NOTHING;
        arguments.fail(trim.combinationError(false));
        if (arguments.remaining() < 2 || arguments.remaining() % 2 != 0) {
            arguments.fail(Errors.wrongNumberOfArguments(Command.XADD));
        }
        arguments.require(
                generated != Generated.NOTHING || !id.isZero(),
                "ERR The ID specified in XADD must be greater than 0-0");
        arguments.checkName("stream", 1, MessageEntry.MAX_NAME_LENGTH);
    }

    private boolean acceptOption(final ArgumentCursor arguments) {
        final int at = arguments.position();
        if (arguments.accept(Keyword.NOMKSTREAM)) {
            mayCreate = false;
        } else if (arguments.accept(Keyword.EARLIEST) || arguments.accept(Keyword.NOKEY)) {
            hasTwoKeyOptions = keyOption != null;
            keyOption = Keyword.NOKEY.isAt(request, at) ? Keyword.NOKEY : Keyword.EARLIEST;
        } else if (arguments.accept(Keyword.IFLAST, 1)) {
            arguments.require(!isConditional, Errors.SYNTAX);
            expectedLast.set(arguments.id());
            isConditional = true;
        } else if (IdmpOptions.accept(arguments, idmpAt > 0)) {
            idmpAt = at;
        }
        return arguments.position() > at || trim.accept(arguments);
    }

    @Override
    public boolean hasIdmp() {
        return idmpAt > 0;
    }

    @Override
    public void authorize(final Request request, final StreamAccess access) {
        access.require(StreamRight.ADD, request);
        if (trim.isGiven()) {
            access.require(StreamRight.TRIM, request);
        }
    }

    @Override
    public @Nullable String conflict(final Request request, final Call call) {
        if (!isConditional) {
            return null;
        }
        final Streams streams = call.streams();
        Lookups.select(request, 1, streams);
        final DirectBuffer token = token();
        return token != null && streams.idmp().find(token, id)
                ? null
                : conflict(streams.row().lastId());
    }

    private @Nullable String conflict(final StreamId last) {
        return isConditional && expectedLast.compare(last) != 0 ? "CONFLICT last is " + last : null;
    }

    @Override
    public void dropCondition() {
        isConditional = false;
    }

    @Override
    public int addedBytes() {
        return fieldsLength();
    }

    @Override
    public void treatAsFollowUp(final DiskUse use) {
        diskUse = use;
        tableUse = TableRoom.Use.FOLLOW_UP;
    }

    private @Nullable DirectBuffer token() {
        if (idmpAt == 0) {
            return null;
        }
        idmp = idmp == null ? new IdmpOptions() : idmp;
        return idmp.token(request, idmpAt, firstField);
    }

    @Override
    public boolean prefetch(final Request request, final Call call) {
        if (!trim.prefetch(request, call)) {
            return false;
        }
        final Streams streams = call.streams();
        isExisting = Lookups.select(request, 1, streams);
        planned = isExisting ? planScheduled(streams) : null;
        return true;
    }

    private @Nullable ScheduledMessage planScheduled(final Streams streams) {
        final Schedule schedule = streams.schedules().settings();
        return schedule == null
                ? null
                : ScheduledMessage.of(request, firstField, schedule, streams.nowMs())
                        .plan(keyOption, streams);
    }

    @Override
    public Result apply(final Request request, final Call call, final Result result) {
        if (!isImport && isOutcomeStream(call.streams())) {
            return result.error(CommandError.aborting("ERR the stream '" + Lookups.text(request.argumentBytes(1))
                    + "' holds the outcomes of tracked jobs, and gets trimmed; add the message to another stream, or"
                    + " finish a job with XJOBDONE"));
        }
        if (isExisting || !restoresSchedule(call)) {
            return add(isExisting, planned, call, result);
        }
        return call.streams().savedSchedules().restore()
                ? add(true, planScheduled(call.streams()), call, result)
                : result.changed(false);
    }

    /** Whether the missing stream was a schedule, and gets its settings back. Without room for that, the message is refused too. */
    private boolean restoresSchedule(final Call call) {
        final Streams streams = call.streams();
        // An import sets SCHEDULE last, because no message may move during the copy.
        if (!streams.savedSchedules().exists() || isImport) {
            return false;
        }
        // NOMKSTREAM guards against a queue that is gone, and the target is that queue.
        return (mayCreate || streams.savedSchedules().hasTarget())
                && call.diskError(diskUse) == null
                && streams.room().has(TableRoom.Use.STREAM);
    }

    private boolean isOutcomeStream(final Streams streams) {
        return streams.jobSettings()
                .outcomeStreams()
                .contains(request.buffer(), request.argumentOffset(1), request.argumentLength(1));
    }

    /** Adds to the selected schedule, which may be a deleted one, as an XADD with the ID * and NOKEY does. */
    static Result addScheduled(final ScheduledMessage message, final Call call, final Result result) {
        final Streams streams = call.streams();
        if (streams.row().number == 0) {
            final String diskError = call.diskError(DiskUse.MESSAGES);
            final CommandError noRoom = diskError == null
                    ? Lookups.tableError(streams, TableRoom.Use.STREAM)
                    : CommandError.limit(diskError);
            if (noRoom != null) {
                return result.error(noRoom);
            }
            if (!streams.savedSchedules().restore()) {
                return result.changed(false);
            }
        }
        return new AddCommand().add(true, message.plan(Keyword.NOKEY, streams), call, result);
    }

    private Result add(
            final boolean exists, final @Nullable ScheduledMessage scheduled, final Call call, final Result result) {
        final Streams streams = call.streams();
        final int length =
                streams.writer().fieldsOffset() + (scheduled == null ? fieldsLength() : scheduled.fieldsLength());
        final int maxLength = streams.writer().maxMessageBytes();
        final int growth = scheduled == null ? 0 : scheduled.growth(streams);
        if (length + growth > maxLength) {
            final String tooBig = "TOOBIG the message takes " + (length + growth)
                    + " bytes with its name and framing, but" + " max-entry-bytes allows " + maxLength;
            return result.error(CommandError.limit(tooBig)).atOnce();
        }
        if (!exists && !mayCreate) {
            return result.reply(Result.NOT_ADDED);
        }
        final DirectBuffer token = token();
        if (token != null && streams.idmp().find(token, id)) {
            return result.reply(new KnownId(id.ms(), id.sequence()));
        }
        final CommandError refusal = scheduleError(scheduled, call);
        if (refusal != null) {
            return result.error(refusal);
        }
        // The last of the disk space is for the commands that remove messages.
        final String diskError = call.diskError(diskUse);
        if (diskError != null) {
            return result.error(CommandError.limit(diskError)).atOnce();
        }
        final String wrongId = completeId(streams);
        if (wrongId != null) {
            return result.error(wrongId);
        }
        final CommandError noRoom = tableError(streams, exists, scheduled);
        if (noRoom != null) {
            return result.error(noRoom);
        }
        if (scheduled == null) {
            final long messages = streams.row().length() + call.parts().total();
            addAndTrim(length, token, exists ? trim.removal : null, call, result);
            // A stream at its MAXLEN loses one message with each XADD.
            if (result.outcome() == Outcome.TAKEN && streams.row().length() < messages) {
                call.auditRemoval(messages + 1 - streams.row().length(), messages, request, firstField);
            }
            return result;
        }
        if (trim.isGiven()) {
            streams.scheduleWarnings().onTrimOption();
        }
        return result.of(Value.ADDED_ID, id.ms(), id.sequence()).changed(scheduled.add(id, length, token, streams));
    }

    private @Nullable CommandError scheduleError(final @Nullable ScheduledMessage scheduled, final Call call) {
        if (keyOption != null && hasTwoKeyOptions) {
            return CommandError.aborting("ERR XADD takes only one of EARLIEST and NOKEY");
        }
        // An import names its IDs, and must be able to fill a suspended schedule.
        if (generated != Generated.NOTHING && call.streams().schedules().areKeysSuspended() && hasKey(call.streams())) {
            return Replacement.KEYS_SUSPENDED;
        }
        final CommandError withoutKeys = keyOption == null ? null : Replacement.withoutKeys(keyOption.name(), call);
        return withoutKeys == null && scheduled != null ? scheduled.refusal() : withoutKeys;
    }

    private boolean hasKey(final Streams streams) {
        final byte[] keyField =
                Objects.requireNonNull(streams.schedules().keys().field()).byteArray();
        for (int at = firstField; at < request.argumentCount(); at += 2) {
            if (Arrays.equals(request.argumentBytes(at), keyField)) {
                return true;
            }
        }
        return false;
    }

    private Result addAndTrim(
            final int length,
            final @Nullable DirectBuffer token,
            final @Nullable Removal removal,
            final Call call,
            final Result result) {
        final Streams streams = call.streams();
        if (removal != null) {
            // What does not fit the message's batch is trimmed first.
            if (!trim.isComplete || (!removal.isPlainTrim() && length > StreamWriter.SMALL_MESSAGE_BYTES)) {
                return trim.applyPart(removal, false, call, result);
            }
            trim.include(id, removal, streams.row());
        }
        final boolean isAdded = streams.operations().add(id, length, this, token, removal);
        streams.schedules().rememberOff();
        return result.of(Value.ADDED_ID, id.ms(), id.sequence()).changed(isAdded);
    }

    /** The reply to a repeated idempotent ID. As a pending reply, it does not hold up a pipeline. */
    private record KnownId(long ms, long sequence) implements Result.Reply, Result.Pending {
        @Override
        public void write(final Replies replies) {
            replies.id(ms, sequence);
        }
    }

    @Override
    public long excess(final Streams streams) {
        return trim.excess(streams);
    }

    @Override
    public boolean mayTrim(final Streams streams) {
        return trim.mayTrimAfter(id, streams);
    }

    /** Completes {@link #id}, or returns why the selected stream can't take the message. */
    private @Nullable String completeId(final Streams streams) {
        final StreamId last = streams.row().lastId();
        final String conflict = conflict(last);
        if (conflict != null) {
            return conflict;
        }
        if (last.compare(StreamId.MAX, StreamId.MAX) == 0) {
            return Errors.NO_ID_LEFT;
        }
        if (generated == Generated.ALL && id.set(streams.nowMs(), 0).compare(last) <= 0) {
            id.set(last).increment();
        } else if (generated == Generated.SEQUENCE && id.ms() == last.ms()) {
            id.set(last.ms(), last.sequence() + 1); // After an overflow it does not rise.
        }
        return id.compare(last) <= 0 ? NOT_RISING : null;
    }

    private @Nullable CommandError tableError(
            final Streams streams, final boolean exists, final @Nullable ScheduledMessage scheduled) {
        final CommandError noRoom = idmpAt == 0 ? null : IdmpOptions.roomError(request, idmpAt, streams);
        if (noRoom != null) {
            return noRoom;
        }
        if (scheduled != null && scheduled.replacesAnother()) {
            return null;
        }
        if (scheduled != null
                && (!streams.room().has(TableRoom.Use.SCHEDULED_MESSAGE)
                        || streams.schedules().isAtLimit())) {
            return ConfigCommand.scheduleIsFull(streams);
        }
        return streams.room().admits(exists ? tableUse : TableRoom.Use.STREAM)
                ? null
                : CommandError.limit(Errors.REDIS_OOM + streams.count() + " streams have filled table-bytes="
                        + streams.tableLimitText() + "; delete streams, or raise the setting on all members");
    }

    /** In a request that is an array, the fields already are bulk strings, and this is where the first one starts. */
    private int encodedOffset() {
        return request.argumentOffset(firstField - 1) + request.argumentLength(firstField - 1) + CR_LF_LENGTH;
    }

    private int encodedLength() {
        final int last = request.argumentCount() - 1;
        return request.argumentOffset(last) + request.argumentLength(last) + CR_LF_LENGTH - encodedOffset();
    }

    private int fieldsLength() {
        int length = ReplyWriter.headerLength(request.argumentCount() - firstField);
        if (!request.isInline()) {
            return length + encodedLength();
        }
        for (int i = firstField; i < request.argumentCount(); i++) {
            length += ReplyWriter.bulkLength(request.argumentLength(i));
        }
        return length;
    }

    @Override
    public void writeFields(final MutableDirectBuffer message, final int offset) {
        int at = offset + ReplyWriter.arrayHeader(message, offset, request.argumentCount() - firstField);
        if (!request.isInline()) {
            message.putBytes(at, request.buffer(), encodedOffset(), encodedLength());
            return;
        }
        for (int i = firstField; i < request.argumentCount(); i++) {
            at += ReplyWriter.bulk(message, at, request.buffer(), request.argumentOffset(i), request.argumentLength(i));
        }
    }
}
