package io.quorumlog.command.compat;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.Replies;
import java.nio.charset.StandardCharsets;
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

    private static final byte[] AUTH = ascii("AUTH");
    private static final byte[] SETNAME = ascii("SETNAME");

    private HelloCommand() {}

    /**
     * Which of its two parts the node plays for this connection. StackExchange.Redis sends SENTINEL on every connection and then
     * believes INFO; it sends CLIENT only on those for data.
     */
    public static String redisMode(final CommandContext context) {
        return context.hasSent(Command.SENTINEL) && !context.hasSent(Command.CLIENT) ? "sentinel" : "standalone";
    }

    /** An error changes nothing. */
    public static Outcome hello(final Request request, final CommandContext context) {
        final Replies replies = context.replies();

        final boolean namesVersion = request.argumentCount() > 1;
        final long version = namesVersion ? request.argumentAsLong(1) : replies.isResp3() ? 3 : 2;
        if (version != 2 && version != 3) {
            return context.fail("NOPROTO the supported protocol versions are 2 and 3, not '" + request.echo(1) + "'");
        }
        final String refusal = refusal(request, context);
        if (refusal != null) {
            return context.fail(refusal);
        }
        replies.speakResp3(version == 3);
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
        replies.bulk(context.consensus().isLeader() ? "master" : "replica");
        replies.bulk("modules");
        replies.arrayHeader(0);
        return Outcome.TAKEN;
    }

    /** Checks the options, and logs in if they include AUTH. Returns the error, or null. */
    private static @Nullable String refusal(final Request request, final CommandContext context) {
        int auth = 0;
        int i = 2;
        while (i < request.argumentCount()) {
            final int following = request.argumentCount() - i - 1;
            if (request.argumentEqualsIgnoreCase(i, AUTH) && following >= 2) {
                auth = i;
                i += 3;
            } else if (request.argumentEqualsIgnoreCase(i, SETNAME) && following >= 1) {
                i += 2;
            } else {
                return "ERR unknown option '" + request.echo(i)
                        + "' for 'hello': expected AUTH user password or SETNAME name";
            }
        }
        final String refusal = auth == 0 ? null : ConnectionCommands.logIn(request, auth + 1, context);
        if (refusal == null && context.auth().permission() == Permission.NONE) {
            context.auth().onRefused();
            return NOT_AUTHENTICATED;
        }
        return refusal;
    }

    private static byte[] ascii(final String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
