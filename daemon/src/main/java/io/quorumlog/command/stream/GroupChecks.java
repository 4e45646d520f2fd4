package io.quorumlog.command.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.codec.server.Request;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.Groups;
import org.jspecify.annotations.Nullable;

/** The lookups, limits and errors that the commands of consumer groups share. Frameworks compare the texts with Redis'. */
final class GroupChecks {
    /** Of one call. It bounds the call's effects, and its time on the event loop. */
    static final int MAX_MESSAGES = 1000;

    static final String NO_MEMORY = "OOM too many long replies are in progress; try again, or ask for fewer messages";

    private GroupChecks() {}

    /** Selects the stream that an argument names, and the group that the next one names. Returns whether both exist. */
    static boolean select(final Request request, final int key, final Streams streams) {
        return StreamChecks.select(request, key, streams) && selectGroup(request, key + 1, streams);
    }

    static boolean selectGroup(final Request request, final int at, final Streams streams) {
        return streams.groups().select(request.buffer(), request.argumentOffset(at), request.argumentLength(at));
    }

    static boolean selectConsumer(final Request request, final int at, final Streams streams) {
        return streams.groups()
                .consumer()
                .select(request.buffer(), request.argumentOffset(at), request.argumentLength(at));
    }

    static String noStreamOrGroup(final Request request) {
        return noStreamOrGroup(request.argumentBytes(1), request.argumentBytes(2));
    }

    static String noStreamOrGroup(final byte[] key, final byte[] group) {
        return "NOGROUP No such key '" + text(key) + "' or consumer group '" + text(group) + "'";
    }

    /** For a subcommand whose stream exists. */
    static String noGroup(final Request request) {
        return "NOGROUP No such consumer group '" + text(request.argumentBytes(3)) + "' for key name '"
                + text(request.argumentBytes(2)) + "'";
    }

    private static String text(final byte[] name) {
        return new String(name, 0, Math.min(name.length, Groups.MAX_NAME_LENGTH), UTF_8);
    }

    /** The error for a name that no group or consumer can have; null if it is valid. */
    static @Nullable String nameError(final String kind, final Request request, final int at) {
        return request.argumentLength(at) <= Groups.MAX_NAME_LENGTH
                ? null
                : "ERR the " + kind + " name has " + request.argumentLength(at) + " bytes; the limit is "
                        + Groups.MAX_NAME_LENGTH;
    }

    /**
     * The error if the table is too full; otherwise null.
     *
     * @param isNew whether a group or consumer is created. That stops earlier, so that the others can still drain a stream.
     */
    static @Nullable String tableError(final Streams streams, final boolean isNew) {
        return streams.hasRoom(isNew)
                ? null
                : "OOM streams and groups have filled table-bytes=" + streams.maxTableBytes()
                        + "; acknowledge messages, delete streams, groups or consumers, or raise the setting on all members";
    }

    /** The error if the selected group can't have this many more pending messages; otherwise null. */
    static @Nullable String pendingError(final Streams streams, final int more) {
        final long pending = streams.groups().row().pending();
        return pending + more <= Groups.MAX_PENDING
                ? tableError(streams, false)
                : "OOM the group has " + pending + " pending messages, and the limit is " + Groups.MAX_PENDING
                        + "; acknowledge some with XACK";
    }
}
