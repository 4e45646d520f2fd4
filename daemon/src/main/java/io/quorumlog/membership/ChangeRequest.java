package io.quorumlog.membership;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.MembersEntry.Member;
import java.util.Map;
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

    /**
     * Returns why the request cannot be applied to these members, or null if it can.
     *
     * @param reported by ID, what the leader and the connected nodes say about their own addresses
     */
    @Nullable
    String refusal(final MembersEntry current, final Map<Integer, NodeAddresses> reported) {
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
        if (reason != null) {
            return reason;
        }
        final String wrongAddress = addressRefusal(current, added, reported);
        return wrongAddress != null ? wrongAddress : limitRefusal(applyTo(current));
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

    /** What a node says about itself overrides the log, in which members may have each other's addresses. */
    private static @Nullable String addressRefusal(
            final MembersEntry current, final Member added, final Map<Integer, NodeAddresses> reported) {
        if (NodeAddresses.isSame(added.peerAddress(), added.clientAddress())) {
            return "the peer address and the client address must differ";
        }
        final NodeAddresses wanted = NodeAddresses.of(added);
        final NodeAddresses own = reported.get(added.id());
        final boolean isConfirmed = own != null && own.matches(wanted);
        for (final Member other : current.members()) {
            final NodeAddresses theirs = reported.get(other.id());
            final boolean isShared = (theirs != null && theirs.overlaps(wanted))
                    || (!isConfirmed && NodeAddresses.of(other).overlaps(wanted));
            if (other.id() != added.id() && isShared) {
                return "member " + other.id() + " already has that address: choose another, or first REMOVE "
                        + other.id();
            }
        }
        if (own == null || isConfirmed) {
            return null;
        }
        // Clients are sent to a voter at once, so its new addresses must be exact.
        final Member existing = current.member(added.id());
        final boolean movesVoter = existing != null
                && !existing.isLearner()
                && !NodeAddresses.of(existing).matches(wanted);
        return !movesVoter && own.mayBeAliasOf(wanted)
                ? null
                : "member " + added.id() + " is running with the addresses " + own + ", not " + wanted
                        + ": a new member needs a new ID; to move this one, first restart it with its new addresses in"
                        + " the cluster setting";
    }

    private static @Nullable String limitRefusal(final MembersEntry next) {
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
