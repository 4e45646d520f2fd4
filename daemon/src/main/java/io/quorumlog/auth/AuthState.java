package io.quorumlog.session;

import io.quorumlog.codec.server.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Who a client is, and what it may do: by AUTH, by its certificate, or as one of those who don't say. Errors are in the
 * words of Redis, for which libraries look. Allocates only when somebody logs in or is refused.
 */
final class Login {
    /** Whom Redis means where only a password is given. */
    private static final String DEFAULT_USER = "default";

    private static final String WRONG_PASSWORD = "WRONGPASS invalid username-password pair or user is disabled.";

    private final Visitor visitor;
    private final ReplicatedLog log;
    private Guard guard;
    /** Who has given his password; null: nobody. */
    private String passwordUser;
    /** Null: anonymous. */
    private String user;

    /** Whether the client's user was removed. Its connection is then closed. */
    private boolean isRemoved;

    private boolean isUnidentified;

    private Rank rank;

    Login(final Visitor visitor, final Guard guard, final ReplicatedLog log) {
        this.visitor = visitor;
        this.log = log;
        guard(guard);
        isUnidentified = user == null && rank != Rank.NONE;
    }

    /** What the client may do. */
    Rank rank() {
        return rank;
    }

    /**
     * Applies changed users. A client whose user was removed loses all permissions: as an anonymous client, or by its
     * certificate, it might be allowed more than before.
     */
    void guard(final Guard current) {
        guard = current;
        final Users users = current.users();
        Users.User known = users == null || passwordUser == null ? null : users.withPasswords(passwordUser);
        if (known == null) {
            passwordUser = null;
            known = byCertificate(visitor.certificateName());
        }
        final String name = known == null ? null : known.name();
        isRemoved |= user != null && !user.equals(name);
        user = isRemoved ? null : name;
        if (isRemoved) {
            rank = Rank.NONE;
        } else {
            rank = known != null ? known.rank() : current.rankOfAnonymous(visitor);
        }
    }

    boolean isRemoved() {
        return isRemoved;
    }

    /** Whether the client was admitted as anonymous, or was refused a command because it never logged in. */
    boolean isUnidentified() {
        return isUnidentified;
    }

    /** To be called when the client is told to log in. */
    void onRefused() {
        isUnidentified |= !isRemoved;
    }

    private Users.User byCertificate(final String name) {
        if (name == null) {
            return null;
        }
        return guard.users() == null
                ? new Users.User(name, Rank.ADMIN, List.of(), true)
                : guard.users().withCertificate(name);
    }

    /** Why a client may not use a command, of which there are so many arguments; null if it may. */
    String refusal(final Command command, final int argumentCount) {
        if (rank.covers(command.rank(argumentCount))) {
            return null;
        }
        if (rank == Rank.NONE) {
            onRefused();
            return "NOAUTH Authentication required.";
        }
        return "NOPERM this user has no permissions to run the '" + command.lowerCaseName() + "' command";
    }

    /** Answers AUTH, with or without a name before the password. */
    void auth(final Request request, final Replies replies) {
        final boolean isNamed = request.argumentCount() == 3;
        final String refusal;
        if (!isNamed && guard.users() == null) {
            refusal = "ERR AUTH <password> called without any password configured for the default user."
                    + " Are you sure your configuration is correct?";
        } else {
            refusal = logIn(isNamed ? name(request, 1) : DEFAULT_USER, request.argumentBytes(isNamed ? 2 : 1));
        }
        if (refusal == null) {
            replies.ok();
        } else {
            replies.error(refusal);
        }
    }

    /**
     * Makes the client the user whose name and password are there, at {@code argument} and behind it.
     *
     * @return the error; null if there is none. An error changes nothing
     */
    String logIn(final Request request, final int argument) {
        return logIn(name(request, argument), request.argumentBytes(argument + 1));
    }

    private static String name(final Request request, final int argument) {
        return new String(request.argumentBytes(argument), StandardCharsets.UTF_8);
    }

    private String logIn(final String name, final byte[] password) {
        if (guard.users() == null) {
            return logInWithoutUsers(name);
        }
        final Users.User known = guard.users().withPassword(name, password);
        if (known == null) {
            return WRONG_PASSWORD;
        }
        isRemoved = false;
        passwordUser = known.name();
        user = known.name();
        rank = known.rank();
        return null;
    }

    /** As in a Redis without a password, the default user has any. That opens nothing to who is not served in any case. */
    private String logInWithoutUsers(final String name) {
        if (rank == Rank.NONE) {
            return WRONG_PASSWORD;
        }
        return name.equalsIgnoreCase(DEFAULT_USER) ? null : "WRONGPASS there is no user but 'default', and no password";
    }

    /** Has the node's log tell that the client does something that concerns the whole cluster. */
    void sign(final String deed) {
        log.onDeed(deed, user, visitor.address());
    }
}
