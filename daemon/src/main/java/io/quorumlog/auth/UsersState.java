package io.quorumlog.auth;

import org.jspecify.annotations.Nullable;

/**
 * What monitoring needs to know about a node's users.
 *
 * @param digest see {@link Users#digest}; 0 without a users file
 * @param isFileInvalid whether the file can't be loaded, so that earlier users are in effect and the node would not start again
 */
public record UsersState(long digest, boolean isFileInvalid) {
    public static final UsersState NONE = new UsersState(0, false);

    /** The users are null without a users file. */
    public static UsersState of(final @Nullable Users users) {
        return users == null ? NONE : new UsersState(users.digest(), false);
    }
}
