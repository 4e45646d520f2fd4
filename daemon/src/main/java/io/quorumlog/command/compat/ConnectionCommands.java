package io.quorumlog.command.compat;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Replies;
import io.quorumlog.command.Result;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The commands with which clients set up, test and end a connection. */
public final class ConnectionCommands {
    private static final byte[] SETNAME = "SETNAME".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SETINFO = "SETINFO".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ID = "ID".getBytes(StandardCharsets.US_ASCII);

    private ConnectionCommands() {}

    /** PING and ECHO. */
    public static Result ping(final Request request, final CommandContext context, final Result result) {
        if (request.argumentCount() == 1 && !context.isResp2Subscriber()) {
            return result.reply(Replies::pong);
        }
        final byte[] text = request.argumentCount() > 1 ? request.argumentBytes(1) : new byte[0];
        return result.reply(replies -> {
            beginEcho(context);
            replies.bulk(text);
        });
    }

    /** Writes what precedes an echoed text. A RESP2 subscriber gets an array, whose first word tells it from a message. */
    public static void beginEcho(final CommandContext context) {
        if (context.isResp2Subscriber()) {
            context.replies().arrayHeader(2);
            context.replies().bulk("pong");
        }
    }

    public static Outcome auth(final Request request, final CommandContext context) {
        final String error = request.argumentCount() == 2
                ? context.auth().logIn(request.argumentBytes(1))
                : logIn(request, 1, context);
        return error == null ? context.ok() : context.fail(error);
    }

    /** Logs in with the user name at a position and the password after it. Returns the error, or null on success. */
    static @Nullable String logIn(final Request request, final int position, final CommandContext context) {
        return context.auth()
                .logIn(
                        new String(request.argumentBytes(position), StandardCharsets.UTF_8),
                        request.argumentBytes(position + 1));
    }

    public static Outcome client(final Request request, final CommandContext context) {
        if (request.argumentEqualsIgnoreCase(1, SETNAME) || request.argumentEqualsIgnoreCase(1, SETINFO)) {
            return context.ok();
        }
        if (!request.argumentEqualsIgnoreCase(1, ID)) {
            return context.fail("ERR unknown subcommand '" + request.echo(1) + "' for 'client'");
        }
        context.replies().integer(context.connectionId());
        return Outcome.TAKEN;
    }

    public static Result select(final Request request, final CommandContext context, final Result result) {
        return request.argumentAsLong(1) == 0
                ? result.ok()
                : result.error("ERR index must be 0, the only database, not '" + request.echo(1) + "'");
    }

    /** redis-cli asks for command documentation, and does without it. */
    public static Outcome command(final CommandContext context) {
        context.replies().arrayHeader(0);
        return Outcome.TAKEN;
    }

    public static Outcome quit(final CommandContext context) {
        context.quit();
        return context.ok();
    }
}
