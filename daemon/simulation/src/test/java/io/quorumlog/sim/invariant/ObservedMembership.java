package io.quorumlog.sim.invariant;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The founders, at index 0, or the members that an entry names. It is decoded without the product's help.
 *
 * @param members voters and learners, in ascending order
 * @param replacements by the ID of the new member: the ID of the old one
 * @param peerAddresses by ID; empty for the founders
 */
public record ObservedMembership(
        long index,
        long term,
        List<Integer> members,
        List<Integer> voters,
        List<Integer> removed,
        Map<Integer, Integer> replacements,
        Map<Integer, String> peerAddresses) {

    static ObservedMembership founders(final List<Integer> ids) {
        return new ObservedMembership(0, 0, ids, ids, List.of(), Map.of(), Map.of());
    }

    static ObservedMembership of(final ObservedEntry entry) {
        final ObservedMembership result = new ObservedMembership(
                entry.index(),
                entry.term(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new TreeMap<>(),
                new TreeMap<>());
        final ByteBuffer in = ByteBuffer.wrap(entry.payload()).order(ByteOrder.LITTLE_ENDIAN);
        in.position(Long.BYTES);
        for (int left = in.getShort(); left > 0; left--) {
            final int id = in.getShort();
            result.members.add(id);
            if (in.get() == 0) {
                result.voters.add(id);
            }
            final int replaced = in.getShort();
            if (replaced != 0) {
                result.replacements.put(id, replaced);
            }
            result.peerAddresses.put(id, address(in));
            address(in);
        }
        for (int left = in.getShort(); left > 0; left--) {
            result.removed.add((int) in.getShort());
        }
        return result;
    }

    private static String address(final ByteBuffer in) {
        final byte[] bytes = new byte[in.getShort()];
        in.get(bytes);
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    /** Whether it comes from an entry. */
    public boolean isChanged() {
        return index > 0;
    }

    /** Whether no promotion and no replacement is left to be done. */
    public boolean isFinal() {
        return voters.equals(members) && replacements.isEmpty();
    }

    /** Whether a majority of the voters passes a test. */
    public boolean hasMajority(final IntPredicate counts) {
        int count = 0;
        for (final int id : voters) {
            count += counts.test(id) ? 1 : 0;
        }
        return 2 * count > voters.size();
    }

    /** The number of nodes that vote in only one of the two memberships. */
    long changedVoters(final ObservedMembership other) {
        return voters.stream().filter(id -> !other.voters.contains(id)).count()
                + other.voters.stream().filter(id -> !voters.contains(id)).count();
    }

    @Override
    public String toString() {
        return "voters " + voters + " of " + members + " (" + index + "@" + term + ")";
    }
}
