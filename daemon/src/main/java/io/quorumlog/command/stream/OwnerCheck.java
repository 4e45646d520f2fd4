package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.StreamId;
import java.util.Arrays;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** The option IFOWNER, with which a command treats the messages of other consumers as not pending. It allocates only for an error. */
public final class OwnerCheck {
    /** The position after the stream and the group. */
    private static final int FIRST_OPTION = 3;

    private final ExpandableArrayBuffer name = new ExpandableArrayBuffer(0);
    private int nameLength;
    private boolean isGiven;

    void reset() {
        isGiven = false;
    }

    /** Passes the next option if it is this one. */
    public boolean accept(final ArgumentCursor arguments) {
        if (!arguments.accept(Keyword.IFOWNER, 1)) {
            return false;
        }
        final Request request = arguments.request();
        final int at = arguments.skip();
        arguments.require(!isGiven, "ERR IFOWNER is given twice");
        arguments.checkName("consumer", at, Groups.MAX_NAME_LENGTH);
        isGiven = true;
        nameLength = Math.min(request.argumentLength(at), Groups.MAX_NAME_LENGTH);
        name.putBytes(0, request.buffer(), request.argumentOffset(at), nameLength);
        return true;
    }

    /** To be called after the last option. */
    void endOptions(final ArgumentCursor arguments, final boolean isForced) {
        arguments.require(!isGiven || !isForced, "ERR FORCE can't be used with IFOWNER");
    }

    /** Whether a request has the word anywhere, because a mistake must not leave its transaction unguarded. */
    static boolean isMentioned(final Request request) {
        for (int at = FIRST_OPTION; at < request.argumentCount(); at++) {
            if (Keyword.IFOWNER.isAt(request, at)) {
                return true;
            }
        }
        return false;
    }

    public boolean isGiven() {
        return isGiven;
    }

    boolean names(final byte[] consumer) {
        return Arrays.equals(name.byteArray(), 0, nameLength, consumer, 0, consumer.length);
    }

    /** The owner in the selected group, for {@link GroupWriter#isPendingFor}. */
    public long consumer(final Groups groups) {
        if (!isGiven) {
            return PendingCursor.ANY_CONSUMER;
        }
        return groups.consumer().select(name, 0, nameLength)
                ? groups.consumer().number()
                : PendingCursor.UNKNOWN_CONSUMER;
    }

    /** The reply to EXEC if the consumer lacks one of the IDs between two positions; otherwise null. */
    public @Nullable String conflict(final Request request, final int from, final int to, final Call call) {
        if (!isGiven) {
            return null;
        }
        if (!Lookups.selectWithGroup(request, 1, call.streams())) {
            return "CONFLICT the stream or the group of IFOWNER does not exist";
        }
        final Groups groups = call.streams().groups();
        final long owner = consumer(groups);
        final ArgumentCursor ids = call.arguments(request, from);
        while (ids.hasNext() && ids.position() < to) {
            final StreamId id = ids.id();
            if (ids.error() == null && !groups.writer().isPendingFor(owner, id)) {
                return "CONFLICT the consumer of IFOWNER does not have message " + id;
            }
        }
        return null;
    }
}
