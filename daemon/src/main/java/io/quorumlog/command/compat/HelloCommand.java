package io.quorumlog.session;

import io.quorumlog.codec.server.Request;
import java.nio.charset.StandardCharsets;

/**
 * HELLO, with which client libraries begin. It sets the version of RESP that the connection speaks from now on, and
 * describes the node. The reply has the form that Redis gives it, because some libraries give up when they don't find
 * what they expect. Allocates.
 */
final class Hello {
    /**
     * The version of Redis that libraries are told; they decide by it what they may use. This version has everything
     * that they need here. It does not have the invalidation on which their caches rely from 7.4 on.
     */
    static final String REDIS_VERSION = "7.0.0";

    private static final String WHO_ARE_YOU =
            "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass>"
                    + " option can be used to authenticate the client and select the RESP protocol version at the same time";

    private static final byte[] AUTH = ascii("AUTH");
    private static final byte[] SETNAME = ascii("SETNAME");

    private Hello() {}

    /**
     * Answers, and makes {@code replies} speak the version that is asked for. An error changes nothing.
     *
     * @param connectionId of the client's connection
     * @param login what AUTH among the words changes
     * @param mode {@code standalone} or {@code sentinel}
     */
    static void run(
            final Request request,
            final long connectionId,
            final ReplicatedLog log,
            final Replies replies,
            final Login login,
            final String mode) {
        final boolean namesVersion = request.argumentCount() > 1;
        final long version = namesVersion ? request.argumentAsLong(1) : replies.isResp3() ? 3 : 2;
        if (version != 2 && version != 3) {
            replies.error("NOPROTO versions 2 and 3 of the protocol are spoken here, not '" + request.echo(1) + "'");
            return;
        }
        final String refusal = refusal(request, login);
        if (refusal != null) {
            replies.error(refusal);
            return;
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
        replies.integer(connectionId);
        replies.bulk("mode");
        replies.bulk(mode);
        replies.bulk("role");
        replies.bulk(log.isLeader() ? "master" : "replica");
        replies.bulk("modules");
        replies.arrayHeader(0);
    }

    /** Logs in, if that is among the words behind the version. @return why there is no greeting; null if there is one */
    private static String refusal(final Request request, final Login login) {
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
                        + "' for 'hello': AUTH user password and SETNAME name are known";
            }
        }
        final String refusal = auth == 0 ? null : login.logIn(request, auth + 1);
        if (refusal == null && login.rank() == Rank.NONE) {
            login.onRefused();
            return WHO_ARE_YOU;
        }
        return refusal;
    }

    private static byte[] ascii(final String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
