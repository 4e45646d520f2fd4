package io.quorumlog.node.config;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.text.HostPort;
import io.quorumlog.raft.Membership;
import io.quorumlog.replica.MemberAddresses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

    private static final String HOST = "(\\[[^\\]]*]|[^:/=\\[\\]]+)";
    private static final Pattern MEMBER = Pattern.compile("([0-9]+)=" + HOST + "(:[0-9]+)(?:/" + HOST + ")?(:[0-9]+)");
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
            members.add(parseMember(source, part));
        }
        checkDistinct(source, members);
        members.sort(Comparator.comparingInt(Member::id));
        return new ClusterSpec(members);
    }

    private static Member parseMember(final String source, final String text) {
        final Matcher parts = MEMBER.matcher(text);
        if (!parts.matches()) {
            throw invalid(source, text, "a member " + FORM);
        }
        final long id = WholeNumber.parse(parts.group(1));
        if (id < 1 || id > MAX_ID) {
            throw invalid(source, text, "the id is out of range; it must be from 1 to " + MAX_ID);
        }
        final String peerHost = parts.group(2);
        final String clientHost = Objects.requireNonNullElse(parts.group(4), peerHost);
        return new Member(
                (int) id,
                parseAddress(source, text, peerHost + parts.group(3)),
                parseAddress(source, text, clientHost + parts.group(5)));
    }

    private static HostPort parseAddress(final String source, final String member, final String text) {
        final HostPort address = HostPort.parse(text);
        if (address == null) {
            throw invalid(
                    source,
                    member,
                    "'" + ConfigException.echo(text) + "' is not a valid address; use " + HostPort.EXPECTED);
        }
        return address;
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
}
