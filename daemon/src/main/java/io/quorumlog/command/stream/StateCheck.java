package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Call;
import io.quorumlog.request.Keyword;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingState;
import io.quorumlog.stream.index.StreamId;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The option IFSTATE, with which a command skips the messages that have changed since an operator listed them. The delivery count tells
 * one attempt from the next.
 */
record StateCheck(String state, long deliveries) {
    /** The position after the stream and the group. */
    private static final int FIRST_OPTION = 3;

    // The states of a message that is not pending.
    private static final String UNREAD = "unread";
    private static final String ENDED = "ended";

    /** Reads the values after the keyword. */
    static StateCheck parse(final ArgumentCursor arguments) {
        final Stream<String> pending = Stream.of(PendingState.values()).map(PendingState::text);
        final List<String> names =
                Stream.concat(pending, Stream.of(UNREAD, ENDED)).toList();
        final String state = arguments.request().echo(arguments.skip()).toLowerCase(Locale.ROOT);
        if (!names.contains(state)) {
            arguments.fail("ERR '" + state + "' is no state; IFSTATE takes one of " + String.join(", ", names));
        }
        return new StateCheck(state, arguments.number("the delivery count of IFSTATE", 0, Long.MAX_VALUE));
    }

    /** Whether a request has the word anywhere, because a mistake must not leave its transaction unguarded. */
    static boolean isMentioned(final Request request) {
        for (int at = FIRST_OPTION; at < request.argumentCount(); at++) {
            if (Keyword.IFSTATE.isAt(request, at)) {
                return true;
            }
        }
        return false;
    }

    /** For a message of the selected group. It does not check that the stream has the message. */
    boolean holds(final StreamId id, final Groups groups) {
        groups.updateOutages();
        final PendingState actual = groups.stateOf(id);
        if (actual == null) {
            final boolean isUnread = id.compare(groups.row().lastId()) > 0;
            return deliveries == 0 && state.equals(isUnread ? UNREAD : ENDED);
        }
        return state.equals(actual.text()) && deliveries == groups.writer().deliveries();
    }

    /** The reply to EXEC if one of the IDs between two positions has changed; otherwise null. */
    @Nullable
    String conflict(final Request request, final int from, final int to, final Call call) {
        if (!Lookups.selectWithGroup(request, 1, call.streams())) {
            return "CONFLICT the stream or the group of IFSTATE does not exist";
        }
        final ArgumentCursor ids = call.arguments(request, from);
        while (ids.hasNext() && ids.position() < to) {
            final StreamId id = ids.id();
            if (ids.error() == null && !holds(id, call.streams().groups())) {
                return "CONFLICT message " + id + " is not " + state + " with a delivery count of " + deliveries;
            }
        }
        return null;
    }
}
