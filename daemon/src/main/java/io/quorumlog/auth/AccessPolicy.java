package io.quorumlog.auth;

import io.quorumlog.codec.command.Permission;
import org.jspecify.annotations.Nullable;

/**
 * Which clients the client port serves. Immutable: a changed users file produces a new policy.
 *
 * @param anonymous which clients are served without a password or a certificate
 * @param users null without a users file; then every valid certificate has all permissions
 * @param takesCertificates whether clients can present a certificate
 */
public record AccessPolicy(Anonymous anonymous, @Nullable Users users, boolean takesCertificates) {
    /** Serves every client. */
    public static final AccessPolicy OPEN = new AccessPolicy(Anonymous.ANY, null, false);

    /** Redis libraries look for the first word. */
    public static final String DENIAL =
            "DENIED this node serves only local clients, because it has anonymous=local, and no client can log in;"
                    + " set users, or tls-ca with tls-clients";

    /** Which unauthenticated clients are served. */
    public enum Anonymous {
        ANY,
        /** Those on this machine. */
        LOCAL,
        NONE
    }

    /** Whether no client could ever be served. */
    public boolean servesNobody() {
        if (anonymous != Anonymous.NONE) {
            return false;
        }
        return users == null
                ? !takesCertificates
                : users.byName().values().stream()
                        .allMatch(user -> user.passwords().isEmpty() && !(takesCertificates && user.hasCertificate()));
    }

    /** Whether a client is not served anonymously and has no way to authenticate. */
    public boolean denies(final ClientInfo client) {
        return anonymousPermission(client) == Permission.NONE && users == null && !takesCertificates;
    }

    Permission anonymousPermission(final ClientInfo client) {
        final boolean isServed = anonymous == Anonymous.ANY || (anonymous == Anonymous.LOCAL && client.isLocal());
        return isServed ? Permission.ADMIN : Permission.NONE;
    }
}
