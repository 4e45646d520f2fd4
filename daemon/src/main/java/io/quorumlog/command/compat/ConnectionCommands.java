package io.quorumlog.command.compat;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The commands with which clients set up, test and end a connection. */
public final class ConnectionCommands {

    private ConnectionCommands() {}

    /** PING and ECHO. */
    public static Result ping(final Request request, final CommandContext context, final Result result) {
        if (request.argumentCount() == 1 && !context.profile().isResp2Subscriber()) {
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
        if (context.profile().isResp2Subscriber()) {
            context.replies().arrayHeader(2);
            context.replies().bulk("pong");
        }
    }

    public static Result auth(final Request request, final CommandContext context, final Result result) {
        final String error = request.argumentCount() == 2
                ? logged(context.auth().logIn(request.argumentBytes(1)), null, context)
                : logIn(request, 1, context);
        return error == null ? result.ok() : result.error(error);
    }

    /** Logs in with the user name at a position and the password after it. Returns the error, or null on success. */
    static @Nullable String logIn(final Request request, final int position, final CommandContext context) {
        final String name = new String(request.argumentBytes(position), StandardCharsets.UTF_8);
        return logged(context.auth().logIn(name, request.argumentBytes(position + 1)), name, context);
    }

    private static @Nullable String logged(
            final @Nullable String error, final @Nullable String name, final CommandContext context) {
        if (error != null) {
            context.audit(AuditKind.LOGIN, context.auth().loginFailure(name));
        }
        return error;
    }

    public static Result time(final Request request, final CommandContext context, final Result result) {
        final long nowMs = context.streams().nowMs();
        return result.reply(replies -> {
            replies.arrayHeader(2);
            replies.bulk(Long.toString(nowMs / 1000));
            replies.bulk(Long.toString(nowMs % 1000 * 1000));
        });
    }

    public static Result reset(final Request request, final CommandContext context, final Result result) {
        context.transaction().end();
        if (context.profile().isSubscriber()) {
            Subscriptions.of(context).clear();
        }
        context.replies().speakResp3(false);
        context.profile().setName("");
        context.profile().setRefusedDatabase(null);
        context.auth().logOut();
        return result.reply(replies -> replies.simpleString("RESET".getBytes(StandardCharsets.US_ASCII)));
    }

    /** redis-cli asks for command documentation, and does without it. */
    public static Result command(final Request request, final CommandContext context, final Result result) {
        if (request.argumentCount() == 2 && Keyword.COUNT.isAt(request, 1)) {
            return result.integer(Command.values().length);
        }
        return result.reply(replies -> replies.arrayHeader(0));
    }

    public static Result quit(final Request request, final CommandContext context, final Result result) {
        context.closing().quit();
        return result.ok();
    }
}
