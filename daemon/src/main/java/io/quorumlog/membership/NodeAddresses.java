package io.quorumlog.membership;

import io.quorumlog.codec.record.MembersEntry.Member;
import java.util.Locale;

/** The addresses that a node's own {@code cluster} setting gives it. It listens on their ports. */
public record NodeAddresses(String peer, String client) {
    static NodeAddresses of(final Member member) {
        return new NodeAddresses(member.peerAddress(), member.clientAddress());
    }

    boolean matches(final NodeAddresses other) {
        return isSame(peer, other.peer) && isSame(client, other.client);
    }

    boolean overlaps(final NodeAddresses other) {
        return isSame(peer, other.peer)
                || isSame(peer, other.client)
                || isSame(client, other.peer)
                || isSame(client, other.client);
    }

    /** Like {@link #matches}, but a host may be written in another form. Names are never resolved here. */
    boolean mayBeAliasOf(final NodeAddresses other) {
        return mayBeAlias(canonical(peer), canonical(other.peer))
                && mayBeAlias(canonical(client), canonical(other.client));
    }

    private static boolean mayBeAlias(final String one, final String other) {
        if (!one.endsWith(other.substring(other.lastIndexOf(':')))) {
            return false;
        }
        if (isName(one) && isName(other)) {
            return firstLabel(one).equals(firstLabel(other));
        }
        return isName(one) || isName(other) || one.equals(other);
    }

    private static boolean isName(final String address) {
        return !address.matches("\\[.*|[0-9.:]*");
    }

    private static String firstLabel(final String address) {
        return address.split("[.:]", 2)[0];
    }

    static boolean isSame(final String one, final String other) {
        return canonical(one).equals(canonical(other));
    }

    private static String canonical(final String address) {
        return address.toLowerCase(Locale.ROOT).replace(".:", ":");
    }

    @Override
    public String toString() {
        return peer + " " + client;
    }
}
