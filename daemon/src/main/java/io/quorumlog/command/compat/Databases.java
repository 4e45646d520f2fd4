package io.quorumlog.command.compat;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.command.StreamNames;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.Result;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * There is only database 0, and a connection that has asked for another one gets no access to data until it selects 0. Some
 * libraries ignore a refused SELECT, and would otherwise read and delete data that is not theirs.
 */
public final class Databases {
    private static final String REMEDY =
            "remove the database number from the client's URL and prefix stream names instead";

    /** The node keeps only the length of a huge argument, so errors do not quote an index that is longer than a number. */
    private static final int LONGEST_INDEX = 20;

    /** The data commands that neither concern streams nor append. */
    private static final Set<Command> OTHER_DATA_COMMANDS = EnumSet.of(
            Command.READ,
            Command.TAIL,
            Command.LAST,
            Command.WRITERS,
            Command.TRIM,
            Command.RECORDS,
            Command.BACKUP,
            Command.ERASE);

    private Databases() {}

    /** The error if the request names another database, or would use the data of one; otherwise null. */
    public static @Nullable String refusal(final Command command, final Request request, final CommandContext context) {
        if (command == Command.SELECT && !selectsZero(request)) {
            return "ERR index must be 0, the only database, not '" + request.echo(1) + "'; " + REMEDY;
        }
        final String index = context.profile().refusedDatabase();
        // A queued SELECT 0 can't end the refusal, because it may be discarded, or run on another node.
        if (index == null || !(usesData(command) || (command == Command.SELECT && context.isInTransaction()))) {
            return null;
        }
        return "ERR this connection has sent SELECT '" + index + "', but only database 0 exists; " + REMEDY
                + ", or send SELECT 0 outside a transaction";
    }

    /** A SELECT is refused, for whatever reason. Another member's client is refused by that member, which sees its SELECT 0. */
    public static void onSelectRefused(final Request request, final CommandContext context) {
        if (!selectsZero(request) && context.remote() == null) {
            context.profile().setRefusedDatabase(hasShortIndex(request) ? request.echo(1) : "...");
        }
    }

    /** SELECT 0. Any other index has had its {@link #refusal}. */
    public static Result select(final Request request, final CommandContext context, final Result result) {
        context.profile().setRefusedDatabase(null);
        return result.ok();
    }

    private static boolean selectsZero(final Request request) {
        return hasShortIndex(request) && request.argumentAsLong(1) == 0;
    }

    private static boolean hasShortIndex(final Request request) {
        return request.argumentCount() == 2 && request.argumentLength(1) <= LONGEST_INDEX;
    }

    private static boolean usesData(final Command command) {
        return command.streamNames() != StreamNames.NONE
                || command.permission(1) == Permission.APPEND
                || OTHER_DATA_COMMANDS.contains(command);
    }
}
