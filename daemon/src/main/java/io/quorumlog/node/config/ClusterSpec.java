package io.quorumlog.node.config;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.raft.Membership;
import io.quorumlog.replica.MemberAddresses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The member list from the {@code cluster} setting: {@code 1=host:peerPort:clientPort,2=…}. A member with different
 * host names for peers and clients is written as {@code 1=peerHost:peerPort/clientHost:clientPort}. IPv6 addresses are
 * enclosed in brackets. Immutable.
 */
public final class ClusterSpec implements MemberAddresses {
    /** More members would only slow down commits; nine members tolerate four failures. */
    public static final int MAX_MEMBERS = 9;
    /** Member IDs are encoded in 16 bits. */
    static final int MAX_ID = MembersEntry.MAX_ID;

    static final int MAX_PORT = 65_535;
    private static final String FORM =
            "must be id=host:peerPort:clientPort or id=peerHost:peerPort/clientHost:clientPort (an IPv6 host in"
                    + " [brackets])";

    private final List<Member> members;
    private final Membership membership;

    /**
     * One member's ID and addresses.
     *
     * @param id 1 to {@link #MAX_ID}
     * @param peer the address that other members connect to
     * @param client the address that clients connect to
     */
    public record Member(int id, HostPort peer, HostPort client) {}

    private ClusterSpec(final List<Member> members) {
        this.members = List.copyOf(members);
        membership = Membership.of(members.stream().mapToInt(Member::id).toArray());
    }

    /** Returns the members in ascending ID order. */
    public List<Member> members() {
        return members;
    }

    /** Returns the member with this ID, or null. */
    public Member member(final int id) {
        for (final Member member : members) {
            if (member.id == id) {
                return member;
            }
        }
        return null;
    }

    public Membership membership() {
        return membership;
    }

    @Override
    public String peerAddress(final int member) {
        return member(member).peer().toString();
    }

    @Override
    public String clientAddress(final int member) {
        return member(member).client().toString();
    }

    /** Formats the members in the setting's syntax, in ascending ID order. */
    @Override
    public String toString() {
        return members.stream()
                .map(member -> format(member.id, member.peer.toString(), member.client.toString()))
                .collect(Collectors.joining(","));
    }

    /** Returns the setting that lists the members of an entry. */
    public static String format(final MembersEntry entry) {
        return entry.members().stream()
                .map(member -> format(member.id(), member.peerAddress(), member.clientAddress()))
                .collect(Collectors.joining(","));
    }

    private static String format(final int id, final String peer, final String client) {
        final int colon = client.lastIndexOf(':');
        final boolean isOneHost = peer.substring(0, peer.lastIndexOf(':')).equals(client.substring(0, colon));
        return id + "=" + peer + (isOneHost ? client.substring(colon) : "/" + client);
    }

    /**
     * Parses the setting's value.
     *
     * @param source the setting's name for messages, with its environment variable if the value came from there
     * @throws ConfigException if the member list is invalid; names the invalid part
     */
    public static ClusterSpec parse(final String source, final String text) {
        final List<Member> members = new ArrayList<>();
        for (final String part : text.split(",", -1)) {
            if (part.isBlank()) {
                throw invalid(source, text, "the list has an empty item; each member " + FORM);
            }
            if (members.size() == MAX_MEMBERS) {
                throw invalid(source, text, "lists more members than the " + MAX_MEMBERS + " allowed");
            }
            members.add(new Parser(source, part).member());
        }
        checkDistinct(source, members);
        members.sort(Comparator.comparingInt(Member::id));
        return new ClusterSpec(members);
    }

    private static void checkDistinct(final String source, final List<Member> members) {
        for (int i = 0; i < members.size(); i++) {
            final Member member = members.get(i);
            if (member.peer.port() == member.client.port()) {
                throw invalid(
                        source,
                        "" + member.peer.port(),
                        "is both the peer port and the client port of member " + member.id
                                + "; the two ports must differ");
            }
            for (int j = 0; j < i; j++) {
                final Member other = members.get(j);
                if (member.id == other.id) {
                    throw invalid(source, "" + member.id, "this id is given twice; ids must differ");
                }
                checkDistinct(source, member, other, member.peer, other.peer);
                checkDistinct(source, member, other, member.client, other.client);
                checkDistinct(source, member, other, member.peer, other.client);
                checkDistinct(source, member, other, member.client, other.peer);
            }
        }
    }

    private static void checkDistinct(
            final String source, final Member member, final Member other, final HostPort one, final HostPort two) {
        if (one.isSame(two)) {
            throw invalid(
                    source, one.toString(), "members " + other.id + " and " + member.id + " can't share this address");
        }
    }

    private static ConfigException invalid(final String source, final String value, final String allowed) {
        return new ConfigException(source + "=" + ConfigException.echo(value), allowed);
    }

    /** Parses one member from left to right. */
    private static final class Parser {
        private final String source;
        private final String text;
        private int at;

        Parser(final String source, final String text) {
            this.source = source;
            this.text = text;
        }

        Member member() {
            final int id = number("the id", MAX_ID);
            expect('=');
            final String peerHost = host();
            expect(':');
            final int peerPort = number("the peer port", MAX_PORT);
            final String clientHost;
            if (at < text.length() && text.charAt(at) == '/') {
                at++;
                clientHost = host();
            } else {
                clientHost = peerHost;
            }
            expect(':');
            final int clientPort = number("the client port", MAX_PORT);
            if (at < text.length()) {
                throw malformed();
            }
            return new Member(id, new HostPort(peerHost, peerPort), new HostPort(clientHost, clientPort));
        }

        private void expect(final char c) {
            if (at == text.length() || text.charAt(at) != c) {
                throw malformed();
            }
            at++;
        }

        private String host() {
            final boolean isBracketed = at < text.length() && text.charAt(at) == '[';
            final int start = isBracketed ? at + 1 : at;
            int end = isBracketed ? text.indexOf(']', at) : start;
            if (isBracketed) {
                at = end + 1;
            } else {
                while (end < text.length() && ":/=[]".indexOf(text.charAt(end)) < 0) {
                    end++;
                }
                at = end;
            }
            if (end <= start) {
                throw malformed();
            }
            final String host = text.substring(start, end);
            if (isBracketed != host.indexOf(':') >= 0 || !HostPort.isHost(host)) {
                throw invalid(
                        source,
                        text,
                        "'" + ConfigException.echo(host)
                                + "' is not a valid host; use a name, an IPv4 address or an IPv6 address in"
                                + " [brackets]");
            }
            return host;
        }

        private int number(final String what, final int max) {
            final int start = at;
            while (at < text.length() && WholeNumber.isDigit(text.charAt(at))) {
                at++;
            }
            if (start == at) {
                throw malformed();
            }
            final long number = WholeNumber.parse(text.substring(start, at));
            if (number < 1 || number > max) {
                throw invalid(source, text, what + " is out of range; it must be from 1 to " + max);
            }
            return (int) number;
        }

        private ConfigException malformed() {
            return invalid(source, text, "a member " + FORM);
        }
    }
}
