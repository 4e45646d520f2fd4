package io.quorumlog.auth;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.command.StreamRule;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One connection's user and permission: from a password, from a certificate, or anonymous. Errors use the wording of Redis,
 * which libraries match. Allocates only for a login or a refusal.
 */
public final class AuthState {
    /** The user that Redis assumes when a client sends only a password. */
    private static final String DEFAULT_USER = "default";

    private static final String WRONG_PASSWORD = "WRONGPASS invalid username-password pair or user is disabled.";

    private final ClientInfo client;
    private final String host;
    private AccessPolicy policy;
    private Permission permission = Permission.NONE;
    private @Nullable List<StreamRule> rights;
    private @Nullable String passwordUser;
    private @Nullable String user;
    private String passwordHash = "";
    /** Null unless another member has forwarded this client. */
    private final @Nullable Credentials forwarded;

    private int logins;
    private boolean isRemoved;
    private boolean isUnidentified;

    public AuthState(final ClientInfo client, final AccessPolicy policy) {
        this(client, null, policy);
    }

    /** For a client of another member. */
    public AuthState(final Credentials credentials, final AccessPolicy policy) {
        this(credentials.client(), credentials, policy);
    }

    private AuthState(final ClientInfo client, final @Nullable Credentials forwarded, final AccessPolicy policy) {
        this.client = client;
        host = client.address().substring(0, Math.max(0, client.address().lastIndexOf(':')));
        this.forwarded = forwarded;
        this.policy = policy;
        apply(policy);
        isUnidentified = user == null && permission != Permission.NONE;
    }

    public Permission permission() {
        return permission;
    }

    /** Null unless the user has the role {@code streams}. */
    public @Nullable List<StreamRule> rights() {
        return rights;
    }

    /** Null for an anonymous client. */
    public @Nullable String user() {
        return user;
    }

    /** What tells this client from others in a rate limit. */
    public String userOrHost() {
        return user != null ? user : host;
    }

    /** The position of the client's password in its user's line, "removed" if it is no longer there, or "none". */
    public String passwordInUse() {
        final Users users = policy.users();
        final Users.User known = users == null || passwordUser == null ? null : users.withPasswords(passwordUser);
        if (known == null) {
            return "none";
        }
        final int position = known.passwords().indexOf(passwordHash);
        return position < 0 ? "removed" : Integer.toString(position + 1);
    }

    /** Says why a login has failed. It shows only a user's name, because anything else may be a misplaced password. */
    public String loginFailure(final @Nullable String name) {
        final Users users = policy.users();
        final String known = Objects.requireNonNullElse(name, DEFAULT_USER);
        return users != null && users.byName().containsKey(known)
                ? "failed, wrong password for " + known.replace('"', '\'')
                : "failed, unknown user";
    }

    /** Changes with each login and logout. */
    public int logins() {
        return logins;
    }

    public Credentials credentials() {
        final Users users = policy.users();
        final Users.User known = users == null || passwordUser == null ? null : users.withPasswords(passwordUser);
        final List<String> hashes = known == null ? List.of() : known.passwords();
        // A connection stays logged in when its password is replaced, so it then stands for the new one.
        final List<String> proofs = (hashes.contains(passwordHash) ? List.of(passwordHash) : hashes)
                .stream().map(Credentials::proof).toList();
        final boolean isLocal = client.isLocal() && policy.anonymous() == AccessPolicy.Anonymous.LOCAL;
        return new Credentials(
                new ClientInfo(client.address(), isLocal, client.certificateName()),
                known == null ? "" : known.name(),
                proofs);
    }

    public String address() {
        return client.address();
    }

    /**
     * Applies a changed policy. A client whose user was removed loses all permissions: as an anonymous client, or by its
     * certificate, it might be allowed more than before.
     */
    public void apply(final AccessPolicy current) {
        policy = current;
        final Users users = current.users();
        if (forwarded != null && users != null && user == null) {
            final Users.User named = users.withPasswords(forwarded.passwordUser());
            passwordUser = named != null
                            && named.passwords().stream()
                                    .map(Credentials::proof)
                                    .anyMatch(forwarded.proofs()::contains)
                    ? named.name()
                    : null;
        }
        Users.User known = users == null || passwordUser == null ? null : users.withPasswords(passwordUser);
        if (known == null) {
            passwordUser = null;
            known = certificateUser();
        }
        final String name = known == null ? null : known.name();
        isRemoved |= user != null && !user.equals(name);
        user = isRemoved ? null : name;
        rights = isRemoved || known == null ? null : known.rights();
        if (isRemoved) {
            permission = Permission.NONE;
        } else {
            permission = known != null ? known.permission() : current.anonymousPermission(client);
        }
    }

    private Users.@Nullable User certificateUser() {
        final String name = client.certificateName();
        final Users users = policy.users();
        if (name == null || (forwarded != null && !policy.takesCertificates())) {
            return null;
        }
        return users == null ? new Users.User(name, Permission.ADMIN, List.of(), true) : users.withCertificate(name);
    }

    /** Whether the client's user was removed. Its connection is then closed. */
    public boolean isRemoved() {
        return isRemoved;
    }

    /** Whether the client was admitted as anonymous, or was refused a command because it never logged in. */
    public boolean isUnidentified() {
        return isUnidentified;
    }

    /** To be called when the client is told to log in. */
    public void onRefused() {
        isUnidentified |= !isRemoved;
    }

    /** The error if the client may not run a command with this many words; null if it may. Its {@link #rights} must be checked too. */
    public @Nullable String refusal(final Command command, final int wordCount) {
        if (rights != null && command.streamNames().areGiven()) {
            return null;
        }
        if (rights != null
                && command.permission(wordCount) != Permission.NONE
                && !command.is(CommandFlag.ALLOWED_FOR_STREAM_USERS)) {
            return noPermission(command) + ", because the role streams has only rights on named streams";
        }
        if (permission.implies(command.permission(wordCount))) {
            return null;
        }
        if (permission == Permission.NONE) {
            onRefused();
            return forwarded == null
                    ? "NOAUTH Authentication required."
                    : "NOAUTH the leader does not accept this login; install the same users file on all members";
        }
        return noPermission(command);
    }

    public static String noPermission(final Command command) {
        return "NOPERM this user has no permissions to run the '" + command.lowerCaseName() + "' command";
    }

    /** Returns to what a new connection has. */
    public void logOut() {
        logins++;
        passwordUser = null;
        user = null;
        apply(policy);
    }

    /** Logs in as the default user. Returns the error, or null on success. */
    public @Nullable String logIn(final byte[] password) {
        return policy.users() == null
                ? "ERR AUTH <password> called without any password configured for the default user."
                        + " Are you sure your configuration is correct?"
                : logIn(DEFAULT_USER, password);
    }

    /** Returns the error, or null on success. A failed login changes nothing. */
    public @Nullable String logIn(final String name, final byte[] password) {
        final Users users = policy.users();
        if (users == null) {
            return logInWithoutUsers(name);
        }
        final Users.User known = users.withPassword(name, password);
        if (known == null) {
            return WRONG_PASSWORD;
        }
        isRemoved = false;
        passwordUser = known.name();
        passwordHash = Users.hash(password);
        logins++;
        user = known.name();
        rights = known.rights();
        permission = known.permission();
        return null;
    }

    /** As in a Redis without a password, the default user accepts any. That grants nothing new. */
    private @Nullable String logInWithoutUsers(final String name) {
        if (permission == Permission.NONE) {
            return WRONG_PASSWORD;
        }
        return name.equalsIgnoreCase(DEFAULT_USER)
                ? null
                : "WRONGPASS the only user is 'default', which needs no password";
    }
}
