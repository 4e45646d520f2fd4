package io.quorumlog.command.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.codec.server.Request;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.TableRoom;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.queue.DeliveryGate;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The lookups, limits and errors that stream commands share. Frameworks compare the texts with Redis'. */
public final class Lookups {
    /** Of one part of a request. It bounds the part's effects, and its time on the event loop. */
    static final int MAX_MESSAGES = 1000;

    /** What a delivery costs of an iteration's work budget, apart from its messages. */
    static final int STEPS_PER_DELIVERY = 100;

    private Lookups() {}

    /** Selects the stream that an argument names, and returns whether it exists. */
    public static boolean select(final Request request, final int key, final Streams streams) {
        return streams.select(request.buffer(), request.argumentOffset(key), request.argumentLength(key));
    }

    /** Selects the stream that an argument names, and the group that the next one names. Returns whether both exist. */
    static boolean selectWithGroup(final Request request, final int key, final Streams streams) {
        return select(request, key, streams) && selectGroup(request, key + 1, streams);
    }

    static boolean selectGroup(final Request request, final int at, final Streams streams) {
        return streams.groups().select(request.buffer(), request.argumentOffset(at), request.argumentLength(at));
    }

    public static boolean selectConsumer(final Request request, final int at, final Streams streams) {
        return streams.groups()
                .consumer()
                .select(request.buffer(), request.argumentOffset(at), request.argumentLength(at));
    }

    /** Logs a destructive request if its change was accepted, and returns whether it was. */
    public static boolean audited(final boolean isAccepted, final Request request, final Call call) {
        if (isAccepted) {
            call.audit(request, 1, request.argumentCount());
        }
        return isAccepted;
    }

    static String noStreamOrGroup(final Request request) {
        return noStreamOrGroup(request.argumentBytes(1), request.argumentBytes(2));
    }

    public static String noStreamOrGroup(final byte[] key, final byte[] group) {
        return "NOGROUP No such key '" + text(key) + "' or consumer group '" + text(group) + "'";
    }

    /** For a subcommand whose stream exists. */
    static String noGroup(final Request request) {
        return noGroup(request.argumentBytes(2), request.argumentBytes(3));
    }

    static String noGroup(final byte[] key, final byte[] group) {
        return "NOGROUP No such consumer group '" + text(group) + "' for key name '" + text(key) + "'";
    }

    public static String text(final byte[] name) {
        return new String(name, 0, Math.min(name.length, Groups.MAX_NAME_LENGTH), UTF_8);
    }

    /** The error if a stream holds a queue's outcomes, whose trims would lose other messages; otherwise null. */
    static @Nullable CommandError outcomesError(final UnsafeBuffer name, final Streams streams) {
        if (streams.jobSettings().withOutcomesIn(name) == null) {
            return null;
        }
        return CommandError.of(
                "ERR the stream '" + text(name.byteArray()) + "' holds the outcomes of tracked jobs, so it needs a"
                        + " positive MAXAGE, and can't take scheduled messages or dead letters");
    }

    /** The error if the table has no room for this use; otherwise null. */
    static @Nullable CommandError tableError(final Streams streams, final TableRoom.Use use) {
        return streams.room().admits(use) ? null : tableIsFull(streams);
    }

    public static CommandError tableIsFull(final Streams streams) {
        return CommandError.limit(
                Errors.REDIS_OOM + "streams and groups have filled table-bytes=" + streams.tableLimitText()
                        + "; acknowledge messages, delete streams, groups or consumers, or raise the setting on all members");
    }

    /** The error if this many further messages can't be pending in the selected group; otherwise null. */
    static @Nullable CommandError pendingError(final Streams streams, final int more) {
        if (more <= new DeliveryGate(streams).roomBeside(streams.groups().row().pending())) {
            return tableError(streams, TableRoom.Use.PENDING_MESSAGE);
        }
        streams.room().warn(TableRoom.Use.PENDING_MESSAGE);
        return tooManyPending(streams);
    }

    private static CommandError tooManyPending(final Streams streams) {
        return CommandError.limit(Errors.REDIS_OOM + "the group has "
                + streams.groups().row().pending() + " pending messages, and table-bytes=" + streams.tableLimitText()
                + " is nearly full; acknowledge some with XACK");
    }
}
