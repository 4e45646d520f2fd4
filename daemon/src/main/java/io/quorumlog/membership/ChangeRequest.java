package io.quorumlog.membership;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.MembersEntry.Member;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request: ADD has only {@code added}, REMOVE only {@code removedId}, and REPLACE both. Applying it again
 * changes nothing, so a client may repeat it.
 *
 * @param removedId 0 if no member is to be removed
 * @param added a learner with valid addresses
 */
public record ChangeRequest(int removedId, @Nullable Member added) {
    public static final int MAX_VOTERS = 9;
    public static final int MAX_LEARNERS = 2;

    /** Returns why the request can never be applied to these members, or null if it can. */
    @Nullable
    String refusal(final MembersEntry current) {
        final Member old = current.member(removedId);
        if (removedId != 0 && old == null && !current.removed().contains(removedId)) {
            return "member " + removedId + " is not in the cluster";
        }
        if (added == null) {
            return old == null || current.without(removedId).members().stream().anyMatch(each -> !each.isLearner())
                    ? null
                    : "member " + removedId + " is the only voter";
        }
        if (current.removed().contains(added.id())) {
            return "ID " + added.id()
                    + " belonged to a member that was removed, and IDs are never reused: choose another";
        }
        final String reason = old == null ? null : replacementRefusal(current, old, added);
        return reason != null ? reason : limitRefusal(applyTo(current), added);
    }

    private static @Nullable String replacementRefusal(
            final MembersEntry current, final Member old, final Member added) {
        final Member existing = current.member(added.id());
        if (old.id() == added.id()) {
            return "a replacement needs a new ID; to change the addresses of member " + old.id() + ", use ADD";
        }
        if (existing != null && existing.replaces() == old.id()) {
            return null;
        }
        if (existing != null && !existing.isLearner()) {
            return "member " + added.id() + " already votes: use REMOVE " + old.id();
        }
        if (old.isLearner()) {
            return "member " + old.id() + " is a learner: use REMOVE and ADD";
        }
        return current.members().stream()
                .filter(each -> each.replaces() != 0
                        && (each.replaces() == old.id() || each.id() == old.id() || each.id() == added.id()))
                .map(each -> "member " + each.id() + " is still replacing member " + each.replaces())
                .findFirst()
                .orElse(null);
    }

    private static @Nullable String limitRefusal(final MembersEntry next, final Member added) {
        if (isSame(added.peerAddress(), added.clientAddress())) {
            return "the peer address and the client address must differ";
        }
        for (final Member other : next.members()) {
            final boolean isShared = Stream.of(other.peerAddress(), other.clientAddress())
                    .anyMatch(each -> isSame(each, added.peerAddress()) || isSame(each, added.clientAddress()));
            if (other.id() != added.id() && isShared) {
                return "member " + other.id() + " already has that address: choose another, or first REMOVE "
                        + other.id();
            }
        }
        if (next.members().stream().filter(Member::isLearner).count() > MAX_LEARNERS) {
            return "at most " + MAX_LEARNERS + " members can catch up at a time: wait until one votes, or REMOVE it";
        }
        if (next.members().size() > MembersEntry.MAX_MEMBERS
                || next.members().stream().filter(each -> each.replaces() == 0).count() > MAX_VOTERS) {
            return "a cluster has at most " + MAX_VOTERS + " voters";
        }
        return next.members().size() + next.removed().size() > MembersEntry.MAX_REMOVED
                ? "a cluster can use at most " + MembersEntry.MAX_REMOVED + " member IDs in its lifetime"
                : null;
    }

    private static boolean isSame(final String one, final String other) {
        return canonical(one).equals(canonical(other));
    }

    private static String canonical(final String address) {
        return address.toLowerCase(Locale.ROOT).replace(".:", ":");
    }

    /** Returns the members after the request. A member that is replaced stays until its successor votes. */
    MembersEntry applyTo(final MembersEntry current) {
        final boolean hasOld = current.member(removedId) != null;
        if (added == null) {
            return hasOld ? current.without(removedId) : current;
        }
        final Member existing = current.member(added.id());
        final Member next = existing == null
                ? added
                : new Member(
                        added.id(),
                        existing.isLearner(),
                        existing.replaces(),
                        added.peerAddress(),
                        added.clientAddress());
        return current.with(hasOld ? next.replacing(removedId) : next);
    }

    /** The command, for the audit log. */
    public String text() {
        if (added == null) {
            return "REMOVE " + removedId;
        }
        return (removedId == 0 ? "ADD " : "REPLACE " + removedId + " ") + added.id() + " " + added.peerAddress() + " "
                + added.clientAddress();
    }
}
