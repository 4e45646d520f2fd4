package io.quorumlog.codec.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.text.HostPort;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The payload of a {@code MEMBERS} entry: all members, not the change. Immutable. Allocates, because it is rare.
 *
 * <pre>
 *  clusterIdHigh (8 B)
 *  count (2 B), per member: id (2 B), learner (1 B), replaces (2 B), peer address, client address
 *  count (2 B), per removed member: id (2 B)
 * </pre>
 *
 * All numbers are little-endian, and IDs ascend. An address is its length (2 B) and {@code host:port} in ASCII.
 *
 * @param clusterIdHigh replaces the upper half of the cluster ID after recovery from a lost majority; otherwise 0
 * @param removed the IDs of all former members, which are never used again
 */
@NullMarked
public record MembersEntry(long clusterIdHigh, List<Member> members, List<Integer> removed) {
    public static final int MAX_ID = 65_535;
    /** Nine voters, and two more while they join or replace others. */
    public static final int MAX_MEMBERS = 11;

    public static final int MAX_REMOVED = 1024;
    public static final int MAX_LENGTH = 12 + MAX_MEMBERS * (9 + 2 * HostPort.MAX_LENGTH) + MAX_REMOVED * Short.BYTES;

    /**
     * One member.
     *
     * @param replaces the member that is removed once this one votes; 0 if there is none
     */
    public record Member(int id, boolean isLearner, int replaces, String peerAddress, String clientAddress) {
        public Member promoted() {
            return new Member(id, false, replaces, peerAddress, clientAddress);
        }

        public Member replacing(final int old) {
            return new Member(id, isLearner, old, peerAddress, clientAddress);
        }
    }

    public MembersEntry {
        members = members.stream().sorted(Comparator.comparingInt(Member::id)).toList();
        removed = removed.stream().sorted().toList();
    }

    public @Nullable Member member(final int id) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).id() == id) {
                return members.get(i);
            }
        }
        return null;
    }

    /** Adds a member, or changes the one with its ID. */
    public MembersEntry with(final Member member) {
        final Stream<Member> others = members.stream().filter(other -> other.id() != member.id());
        return new MembersEntry(
                clusterIdHigh, Stream.concat(others, Stream.of(member)).toList(), removed);
    }

    /** Removes a member, which also completes its replacement. */
    public MembersEntry without(final int id) {
        return new MembersEntry(
                clusterIdHigh,
                members.stream()
                        .filter(member -> member.id() != id)
                        .map(member -> member.replaces() == id ? member.replacing(0) : member)
                        .toList(),
                Stream.concat(removed.stream(), Stream.of(id)).toList());
    }

    public byte[] encode() {
        final ByteBuffer out = ByteBuffer.allocate(MAX_LENGTH).order(LITTLE_ENDIAN);
        out.putLong(clusterIdHigh).putShort((short) members.size());
        for (final Member member : members) {
            out.putShort((short) member.id()).put((byte) (member.isLearner() ? 1 : 0));
            out.putShort((short) member.replaces());
            putAddress(out, member.peerAddress());
            putAddress(out, member.clientAddress());
        }
        out.putShort((short) removed.size());
        removed.forEach(id -> out.putShort(id.shortValue()));
        final byte[] bytes = new byte[out.position()];
        out.get(0, bytes);
        return bytes;
    }

    private static void putAddress(final ByteBuffer out, final String address) {
        out.putShort((short) address.length()).put(address.getBytes(StandardCharsets.US_ASCII));
    }

    /** Decodes a payload. Returns null if it is invalid. */
    public static @Nullable MembersEntry decode(final DirectBuffer source, final int offset, final int length) {
        if (length < 0 || length > MAX_LENGTH) {
            return null;
        }
        final byte[] bytes = new byte[length];
        source.getBytes(offset, bytes);
        final ByteBuffer in = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
        try {
            final long clusterIdHigh = in.getLong();
            final List<Member> members = new ArrayList<>();
            for (int left = unsigned(in); left > 0; left--) {
                members.add(new Member(unsigned(in), in.get() != 0, unsigned(in), address(in), address(in)));
            }
            final List<Integer> removed = new ArrayList<>();
            for (int left = unsigned(in); left > 0; left--) {
                removed.add(unsigned(in));
            }
            final MembersEntry entry = new MembersEntry(clusterIdHigh, members, removed);
            return !in.hasRemaining() && entry.isValid() ? entry : null;
        } catch (final BufferUnderflowException truncated) {
            return null;
        }
    }

    private static int unsigned(final ByteBuffer in) {
        return Short.toUnsignedInt(in.getShort());
    }

    private static String address(final ByteBuffer in) {
        final byte[] bytes = new byte[unsigned(in)];
        in.get(bytes);
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    /** Whether every member would accept this entry. */
    public boolean isValid() {
        final long distinctIds = Stream.concat(members.stream().map(Member::id), removed.stream())
                .filter(id -> id >= 1 && id <= MAX_ID)
                .distinct()
                .count();
        return members.size() <= MAX_MEMBERS
                && removed.size() <= MAX_REMOVED
                && distinctIds == members.size() + removed.size()
                && members.stream().anyMatch(member -> !member.isLearner())
                && members.stream().allMatch(this::isValid);
    }

    private boolean isValid(final Member member) {
        return HostPort.isValid(member.peerAddress())
                && HostPort.isValid(member.clientAddress())
                && (member.replaces() == 0 || (member.replaces() != member.id() && member(member.replaces()) != null));
    }
}
