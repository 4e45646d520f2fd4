package io.quorumlog.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.server.Request;
import io.quorumlog.stream.ProtectedStreams;
import io.quorumlog.stream.StreamSettings;
import io.quorumlog.stream.Streams;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The rules of protected streams. Checking a write allocates only if it names one. The errors abort a transaction.
 *
 * <p>The leader checks each stream that the command table names for a write, before the handler runs, so a new command
 * needs no code for this. The permission to write is part of the transaction, as XOWN, so no connection has a state
 * that a failover or forwarding could lose.
 */
public final class Protection {
    /** Even an owner can't add a group or a setting, because the leader would then change the stream without a request. */
    private static final Set<Command> FOR_OWNERS = EnumSet.of(
            Command.XADD,
            Command.XTRIM,
            Command.XDEL,
            Command.XSETID,
            Command.DEL,
            Command.UNLINK,
            Command.EXPIRE,
            Command.PEXPIRE,
            Command.EXPIREAT,
            Command.PEXPIREAT,
            Command.PERSIST);

    /** A name only chooses the advice in an error. It never decides whether a stream is protected. */
    private static final Pattern LIBRARY_NAME = Pattern.compile("(machine|election):([A-Za-z0-9._-]+):.+");

    private Protection() {}

    /**
     * Returns the error if a request would write to a protected stream; otherwise null.
     *
     * @param owned the streams that its transaction has named with XOWN
     */
    public static @Nullable CommandError refusal(
            final Request request, final Call call, final Set<UnsafeBuffer> owned) {
        final Command command = request.command();
        if (command.diskUse() == DiskUse.NONE || command == Command.XOWN || command == Command.XPROTECT) {
            return null;
        }
        final int count = request.argumentCount();
        final int resumed = call.parts().position();
        return switch (command.streamNames()) {
            // FLUSHALL checks for itself. XREADGROUP needs a group, and a protected stream has none.
            case NONE, ANY_STREAM, AFTER_STREAMS -> null;
            case FIRST -> refusal(request, 1, 2, call, owned);
            case AFTER_SUBCOMMAND -> refusal(request, 2, Math.min(3, count), call, owned);
            // The first part checks all names, so that a refused request deletes nothing. Later parts check only their
            // own.
            case ALL ->
                resumed == 0
                        ? refusal(request, 1, count, call, owned)
                        : refusal(request, resumed, Math.min(count, resumed + Parts.MAX_KEYS), call, owned);
        };
    }

    private static @Nullable CommandError refusal(
            final Request request, final int from, final int to, final Call call, final Set<UnsafeBuffer> owned) {
        final ProtectedStreams all = call.streams().writer().protection();
        for (int at = from; at < to && !all.isEmpty(); at++) {
            if (all.contains(request.buffer(), request.argumentOffset(at), request.argumentLength(at))) {
                final byte[] name = request.argumentBytes(at);
                if (!FOR_OWNERS.contains(request.command()) || !owned.contains(new UnsafeBuffer(name))) {
                    return CommandError.aborting(
                            isProtected(name) + ", so only its library may change it; " + remedy(name));
                }
            }
        }
        return null;
    }

    /** Returns the error if a setting would send messages to a protected stream; otherwise null. */
    public static @Nullable CommandError targetError(final UnsafeBuffer target, final Streams streams) {
        return streams.writer().protection().contains(target, 0, target.capacity())
                ? CommandError.aborting(isProtected(target.byteArray())
                        + ", so it can't take dead letters, scheduled messages or outcomes; choose another name")
                : null;
    }

    /** Returns the error for FLUSHALL or FLUSHDB if any stream is protected; otherwise null. */
    public static @Nullable CommandError flushError(final Command command, final Streams streams) {
        if (streams.writer().protection().isEmpty()) {
            return null;
        }
        final byte[] name = streams.writer().protection().first();
        return CommandError.aborting(isProtected(name) + ", so nothing was deleted; " + remedy(name) + ". " + command
                + " FORCE deletes all streams, including protected ones");
    }

    /**
     * Returns why the selected stream can't become protected, or null. No setting may reach a protected stream, so that the leader's
     * background tasks need no check. It searches all groups and schedules.
     */
    public static @Nullable CommandError obstacle(final Streams streams) {
        final UnsafeBuffer name = new UnsafeBuffer(streams.row().name());
        final String reason = streams.keepingSelection(() -> otherWriter(name, streams));
        return reason == null ? null : cannotProtect(name.byteArray(), reason);
    }

    private static @Nullable String otherWriter(final UnsafeBuffer name, final Streams streams) {
        if (streams.jobSettings().find(jobs -> jobs.streams().contains(name)) != null) {
            return "belongs to a queue with tracked jobs; first turn that queue's JOBS off with XCFGSET";
        }
        if (streams.groups().hasAny()) {
            return "has a consumer group; first send XGROUP DESTROY";
        }
        final StreamSettings settings = StreamSettings.of(streams);
        if (settings.maxAgeMs() > 0 || settings.countLimit().isOn() || settings.schedule() != null) {
            return "has MAXAGE, KEEPLAST, TRIMACKED or SCHEDULE; first remove that setting with XCFGSET";
        }
        return streams.groups().isDeadLetterStream(name) || streams.schedules().isTarget(name)
                ? "receives the dead letters or the scheduled messages of another stream; first give that one another target"
                : null;
    }

    public static CommandError cannotProtect(final byte[] name, final String reason) {
        return CommandError.aborting(
                "ERR the stream '" + new String(name, UTF_8) + "' can't be protected, because it " + reason);
    }

    private static String isProtected(final byte[] name) {
        return "ERR the stream '" + new String(name, UTF_8) + "' is protected";
    }

    private static String remedy(final byte[] name) {
        final Matcher parts = LIBRARY_NAME.matcher(new String(name, UTF_8));
        return parts.matches()
                ? "to delete the whole " + parts.group(1) + " on purpose, use the CLI's command '" + parts.group(1)
                        + " delete " + parts.group(2) + "'"
                : "to delete it on purpose, first send XPROTECT key OFF";
    }
}
