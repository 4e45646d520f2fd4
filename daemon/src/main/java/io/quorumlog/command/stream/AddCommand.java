package io.quorumlog.command.stream;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Errors;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Replies;
import io.quorumlog.command.stream.reply.DuplicateReply;
import io.quorumlog.command.stream.reply.WriteReply;
import io.quorumlog.command.writer.DeferredReply;
import io.quorumlog.stream.IdmpRows;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/** XADD. It is pipelined, and allocates only for an error or a duplicate. An instance holds one connection's current arguments. */
public final class AddCommand {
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
    private boolean mayCreate;
    private int firstField;

    /** The position of IDMP or IDMPAUTO; 0 if there is none. */
    private int idmpAt;

    private AddCommand() {}

    public static Outcome xadd(final Request request, final CommandContext context) {
        final AddCommand command = context.state(AddCommand.class, unused -> new AddCommand());
        final String error = command.parse(request);
        command.isConditional &= !context.isDraft();
        if (error != null) {
            return context.fail(error);
        }
        final Outcome refusal = StreamChecks.add(request, context);
        return refusal != null ? refusal : command.run(request, context);
    }

    /** The error if the request has an IFLAST that fails now; otherwise null. An invalid request fails when it runs. */
    static @Nullable String conflict(final Request request, final CommandContext context) {
        final AddCommand command = context.state(AddCommand.class, unused -> new AddCommand());
        if (command.parse(request) != null || !command.isConditional) {
            return null;
        }
        final Streams streams = context.log().streams();
        StreamChecks.select(request, 1, streams);
        final DirectBuffer token = command.token(request, context);
        return token != null && streams.idmp().find(token, command.id)
                ? null
                : command.conflict(streams.row().lastId());
    }

    private @Nullable DirectBuffer token(final Request request, final CommandContext context) {
        return idmpAt == 0
                ? null
                : context.state(IdmpOptions.class, unused -> new IdmpOptions()).token(request, idmpAt, firstField);
    }

    private @Nullable String conflict(final StreamId last) {
        return isConditional && expectedLast.compare(last) != 0 ? "CONFLICT last is " + last : null;
    }

    private @Nullable String parse(final Request request) {
        trim.reset();
        isConditional = false;
        mayCreate = true;
        idmpAt = 0;
        int at = 2;
        while (at < request.argumentCount() && !Arguments.is(request, at, '*')) {
            final int taken = trim.parse(request, at);
            if (trim.error() != null) {
                return trim.error();
            } else if (taken > 0) {
                at += taken;
            } else if (Keyword.NOMKSTREAM.isAt(request, at)) {
                mayCreate = false;
                at++;
            } else if (Keyword.IFLAST.hasValueAt(request, at)) {
                if (isConditional || !Arguments.id(request, at + 1, expectedLast)) {
                    return isConditional ? Arguments.SYNTAX_ERROR : Arguments.INVALID_ID;
                }
                isConditional = true;
                at += 2;
            } else if (IdmpOptions.length(request, at) > 0) {
                final String error = idmpAt > 0
                        ? "ERR syntax error, IDMP/IDMPAUTO specified multiple times"
                        : IdmpOptions.error(request, at);
                if (error != null) {
                    return error;
                }
                idmpAt = at;
                at += IdmpOptions.length(request, at);
            } else {
                break;
            }
        }
        if (at < request.argumentCount() && !parseId(request, at)) {
            return Arguments.INVALID_ID;
        }
        if (idmpAt > 0 && at < request.argumentCount() && generated != Generated.ALL) {
            return "ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs";
        }
        firstField = at + 1;
        final String error = trim.combinationError(false);
        return error != null ? error : check(request);
    }

    private boolean parseId(final Request request, final int at) {
        final DirectBuffer text = request.buffer();
        final int offset = request.argumentOffset(at);
        final int end = offset + request.argumentLength(at);
        if (Arguments.is(request, at, '*')) {
            generated = Generated.ALL;
            return true;
        }
        if (end - offset > 2 && text.getByte(end - 2) == '-' && text.getByte(end - 1) == '*') {
            generated = Generated.SEQUENCE;
            return Arguments.unsigned(text, offset, end - 2, id);
        }
        generated = Generated.NOTHING;
        return Arguments.id(request, at, id);
    }

    private @Nullable String check(final Request request) {
        final int words = request.argumentCount() - firstField;
        if (words < 2 || words % 2 != 0) {
            return Errors.wrongNumberOfArguments(Command.XADD);
        }
        if (generated == Generated.NOTHING && id.isZero()) {
            return "ERR The ID specified in XADD must be greater than 0-0";
        }
        return Arguments.nameError(request, 1);
    }

    private Outcome run(final Request request, final CommandContext context) {
        final Streams streams = context.log().streams();
        final StreamWriter writer = streams.writer();
        if (trim.mustWait(streams)) {
            return context.retryIn(1);
        }
        final boolean exists = StreamChecks.select(request, 1, streams);
        final int length = writer.fieldsOffset() + fieldsLength(request);
        if (length > writer.maxMessageBytes()) {
            return context.fail("TOOBIG the message takes " + length + " bytes with its name and framing, but"
                    + " max-entry-bytes allows " + writer.maxMessageBytes());
        }
        if (!exists && !mayCreate) {
            return DeferredReply.read(Replies::nullBulk, context);
        }
        final DirectBuffer token = token(request, context);
        if (token != null && streams.idmp().find(token, id)) {
            return DuplicateReply.queue(id, context);
        }
        final Outcome noSpace = StreamChecks.diskSpace(context);
        if (noSpace != null) {
            return noSpace;
        }
        final String refusal = refusal(streams, exists);
        if (refusal != null) {
            return WriteReply.refuse(refusal, context);
        }
        if (!writer.reserveAdd(length, token == null ? 0 : IdmpRows.EFFECT_BYTES)) {
            return Outcome.AFTER_APPENDS_RESUME;
        }
        writeFields(request, writer.message(), writer.fieldsOffset());
        final long index = writer.add(id, length);
        writer.trim(trim.excess(streams));
        writer.store();
        if (token != null) {
            streams.idmp().remember(token, id, streams.nowMs());
        }
        return WriteReply.ID.queue(index, id.ms(), id.sequence(), context);
    }

    /** Completes {@link #id}, or returns why the selected stream can't take the message. */
    private @Nullable String refusal(final Streams streams, final boolean exists) {
        final StreamId last = streams.row().lastId();
        final String conflict = conflict(last);
        if (conflict != null) {
            return conflict;
        }
        if (last.compare(StreamId.MAX, StreamId.MAX) == 0) {
            return "ERR The stream has exhausted the last possible ID, unable to add more items";
        }
        if (generated == Generated.ALL && id.set(streams.nowMs(), 0).compare(last) <= 0) {
            id.set(last).increment();
        } else if (generated == Generated.SEQUENCE && id.ms() == last.ms()) {
            id.set(last.ms(), last.sequence() + 1); // After an overflow it does not rise.
        }
        if (id.compare(last) <= 0) {
            return NOT_RISING;
        }
        if (idmpAt > 0 && !streams.hasRoom(true)) {
            return ConfigCommand.noRoom(streams);
        }
        return streams.hasRoom(!exists)
                ? null
                : "OOM " + streams.count() + " streams have filled table-bytes=" + streams.maxTableBytes()
                        + "; delete streams, or raise the setting on all members";
    }

    /** In a request that is an array, the fields already are bulk strings, and this is where the first one starts. */
    private int encodedOffset(final Request request) {
        return request.argumentOffset(firstField - 1) + request.argumentLength(firstField - 1) + CR_LF_LENGTH;
    }

    private int encodedLength(final Request request) {
        final int last = request.argumentCount() - 1;
        return request.argumentOffset(last) + request.argumentLength(last) + CR_LF_LENGTH - encodedOffset(request);
    }

    private int fieldsLength(final Request request) {
        int length = ReplyWriter.headerLength(request.argumentCount() - firstField);
        if (!request.isInline()) {
            return length + encodedLength(request);
        }
        for (int i = firstField; i < request.argumentCount(); i++) {
            length += ReplyWriter.bulkLength(request.argumentLength(i));
        }
        return length;
    }

    private void writeFields(final Request request, final MutableDirectBuffer message, final int offset) {
        int at = offset + ReplyWriter.arrayHeader(message, offset, request.argumentCount() - firstField);
        if (!request.isInline()) {
            message.putBytes(at, request.buffer(), encodedOffset(request), encodedLength(request));
            return;
        }
        for (int i = firstField; i < request.argumentCount(); i++) {
            at += ReplyWriter.bulk(message, at, request.buffer(), request.argumentOffset(i), request.argumentLength(i));
        }
    }
}
