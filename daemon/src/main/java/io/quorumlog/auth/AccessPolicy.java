package io.quorumlog.session;

/**
 * Who is served on the client port. It never changes: a changed file of users makes another one.
 *
 * @param anonymous who is served without a password or a certificate
 * @param users null if the node has no file of them; then whoever has a valid certificate may do all
 * @param takesCertificates whether clients can show a certificate
 */
public record Guard(Anonymous anonymous, Users users, boolean takesCertificates) {
    /** Serves everybody. */
    public static final Guard NONE = new Guard(Anonymous.ANY, null, false);

    /** Redis libraries look for the first word. */
    static final String DENIAL =
            "DENIED this node serves only its own machine, because neither users nor tls-ca is set;"
                    + " set one of them, or anonymous=any if the network is yours";

    /** Clients that don't say who they are. */
    public enum Anonymous {
        ANY,
        /** Those on this machine. */
        LOCAL,
        NONE
    }

    /** Whether no client at all could ever be served. */
    public boolean servesNobody() {
        if (anonymous != Anonymous.NONE) {
            return false;
        }
        return users == null
                ? !takesCertificates
                : users.byName().values().stream()
                        .allMatch(user -> user.passwords().isEmpty() && !(takesCertificates && user.hasCertificate()));
    }

    /** Whether a client is not served, and can't say who it is either. */
    boolean denies(final Visitor visitor) {
        return rankOfAnonymous(visitor) == Rank.NONE && users == null && !takesCertificates;
    }

    Rank rankOfAnonymous(final Visitor visitor) {
        final boolean isServed = anonymous == Anonymous.ANY || anonymous == Anonymous.LOCAL && visitor.isLocal();
        return isServed ? Rank.ADMIN : Rank.NONE;
    }
}
