package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.stream.reply.WriteReply;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.index.StreamId;

/** XACK. It is pipelined, and allocates only for an error. */
public final class AckCommand {
    private static final int FIRST_ID = 3;

    private final StreamId id = new StreamId();

    private AckCommand() {}

    public static Outcome xack(final Request request, final CommandContext context) {
        final Parts parts = Parts.of(context);
        final Outcome refusal = parts.begin(request, context);
        return refusal != null
                ? refusal
                : context.state(AckCommand.class, unused -> new AckCommand()).run(request, parts, context);
    }

    private Outcome run(final Request request, final Parts parts, final CommandContext context) {
        final Streams streams = context.log().streams();
        final int end = request.argumentCount();
        if (!GroupChecks.select(request, 1, streams)) {
            return parts.endOfGroup(false, 0, true, context);
        }
        // Redis reports an invalid ID only if the group exists.
        for (int i = FIRST_ID; parts.position == 0 && i < end; i++) {
            if (!Arguments.id(request, i, id)) {
                return WriteReply.refuse(Arguments.INVALID_ID, context);
            }
        }
        final GroupWriter writer = streams.groups().writer();
        int count = 0;
        int at = Math.max(FIRST_ID, parts.position);
        for (; at < end && writer.maySearch() && (count == 0 || writer.mayAcknowledge()); at++) {
            Arguments.id(request, at, id);
            if (writer.isPending(id)) {
                if (count == 0 && !writer.reserve(GroupWriter.acknowledgeBytes(end - at))) {
                    return Outcome.AFTER_APPENDS_RESUME;
                }
                writer.acknowledge(id);
                count++;
            }
        }
        parts.position = at;
        return parts.endOfGroup(count > 0, count, at == end, context);
    }
}
