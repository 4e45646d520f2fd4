package io.quorumlog.command.compat;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.Keyword;
import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;
import org.jspecify.annotations.Nullable;

/** HELLO selects the RESP version and describes the node. The reply has Redis' form, because some libraries depend on it. */
public final class HelloCommand {

    /**
     * The version of Redis that libraries are told; they decide by it what they may use. This version has everything
     * that they need here. It does not have the invalidation on which their caches rely from 7.4 on.
     */
    public static final String REDIS_VERSION = "7.0.0";

    private static final String NOT_AUTHENTICATED =
            "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass>"
                    + " option can be used to authenticate the client and select the RESP protocol version at the same time";

    private HelloCommand() {}

    /**
     * Which of its two parts the node plays for this connection. StackExchange.Redis sends SENTINEL on every connection and then
     * believes INFO; it sends CLIENT only on those for data.
     */
    public static String redisMode(final CommandContext context) {
        return context.profile().hasSent(Command.SENTINEL) && !context.profile().hasSent(Command.CLIENT)
                ? "sentinel"
                : "standalone";
    }

    /** An error changes nothing. */
    public static Result hello(final Request request, final CommandContext context, final Result result) {

        final boolean namesVersion = request.argumentCount() > 1;
        final long version =
                namesVersion ? request.argumentAsLong(1) : context.replies().isResp3() ? 3 : 2;
        if (version != 2 && version != 3) {
            return result.error("NOPROTO the supported protocol versions are 2 and 3, not '" + request.echo(1) + "'");
        }
        final String refusal = refusal(request, context);
        if (refusal != null) {
            return result.error(refusal);
        }
        context.replies().speakResp3(version == 3);
        return result.reply(replies -> describe(version, context, replies));
    }

    private static void describe(final long version, final CommandContext context, final Replies replies) {
        replies.mapHeader(7);
        replies.bulk("server");
        replies.bulk("redis");
        replies.bulk("version");
        replies.bulk(REDIS_VERSION);
        replies.bulk("proto");
        replies.integer(version);
        replies.bulk("id");
        replies.integer(context.connectionId());
        replies.bulk("mode");
        replies.bulk(redisMode(context));
        replies.bulk("role");
        replies.bulk(context.node().isMaster() ? "master" : "replica");
        replies.bulk("modules");
        replies.arrayHeader(0);
    }

    /** Checks the options, and logs in if they include AUTH. Returns the error, or null. */
    private static @Nullable String refusal(final Request request, final CommandContext context) {
        int auth = 0;
        int name = 0;
        for (final ArgumentCursor options = context.node().arguments(request, 2); options.hasNext(); options.skip()) {
            if (options.accept(Keyword.AUTH, 2)) {
                auth = options.skip();
            } else if (options.accept(Keyword.SETNAME, 1)) {
                name = options.position();
            } else {
                return "ERR unknown option '" + request.echo(options.position())
                        + "' for 'hello': expected AUTH user password or SETNAME name";
            }
        }
        final String refusal = auth == 0 ? null : ConnectionCommands.logIn(request, auth, context);
        if (refusal == null && context.auth().permission() == Permission.NONE) {
            context.auth().onRefused();
            return NOT_AUTHENTICATED;
        }
        if (refusal == null && name > 0) {
            context.profile().setName(request.echo(name));
        }
        return refusal;
    }
}
