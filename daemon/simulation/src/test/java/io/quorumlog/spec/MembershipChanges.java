package io.quorumlog.spec;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The rules of membership changes (thesis 4.1). A leader's trace says what each membership entry contains. Which of
 * them applies to a member then follows from its log, and is compared with the one that its trace names.
 */
final class MembershipChanges {
    private record Entry(long index, long term) {}

    private final History history;
    /** All membership entries of all logs, highest index first. */
    private final Map<Entry, Membership> entries = new TreeMap<>(Comparator.comparingLong(Entry::index)
            .thenComparingLong(Entry::term)
            .reversed());

    MembershipChanges(final History history) {
        this.history = history;
    }

    /** Handles an {@code AdoptMembership} line. A leader's means that its last entry is a membership change. */
    void adopt(final Member member, final Membership next) {
        if (member.role == Member.Role.LEADER) {
            Rule.MEMBERSHIP_FOLLOWS_LOG.require(
                    next.index() == member.log.lastIndex() && next.index() > member.membership.index(),
                    "it leads with " + member.log);
            requireMayChange(member, member.membership, next);
            entries.put(entry(member, next.index()), next);
        }
        member.adopt(next);
        learnIfUntraced(member);
    }

    /** @param isUnsure whether the process before may have appended entries that its trace lacks */
    void restart(final Member member, final boolean isUnsure) {
        if (isUnsure) {
            learn(member);
        } else {
            learnIfUntraced(member);
        }
        requireFollowsLog(member);
    }

    private static void requireMayChange(final Member leader, final Membership current, final Membership next) {
        Rule.CHANGE_AFTER_OWN_COMMIT.require(
                leader.commitIndex >= leader.firstIndexOfTerm,
                "the term begins with " + leader.firstIndexOfTerm + ", and the commit index is " + leader.commitIndex);
        Rule.ONE_CHANGE_AT_A_TIME.require(
                leader.commitIndex >= current.index(),
                "the previous change is entry " + current.index() + ", and the commit index is " + leader.commitIndex);
        Rule.ONE_VOTER_PER_CHANGE.require(current.changedVoters(next) <= 1, "the voters were " + current.voters());
        Rule.NO_CHANGE_WITH_BLANK_VOTER.require(
                current.changedVoters(next) == 0 || Collections.disjoint(next.voters(), leader.connectedBlank),
                "members " + leader.connectedBlank + " are blank");
        Rule.TWO_FOUNDERS_RECORD_FIRST.require(
                current.isChanged()
                        || current.voters().size() != 2
                        || next.voters().size() > 1,
                "this is the first membership entry of " + current.voters());
        final Set<Integer> former = new TreeSet<>(current.members());
        former.removeAll(next.members());
        former.addAll(current.removed());
        Rule.IDS_ARE_NOT_REUSED.require(
                next.removed().containsAll(former) && Collections.disjoint(next.members(), former),
                "the former members are " + former);
    }

    private void learnIfUntraced(final Member member) {
        if (history.leaderOf(entry(member, member.membership.index()).term()) == HardState.NOBODY) {
            learn(member);
        }
    }

    /** Takes the entry of a member's membership on trust, unless it is already known. */
    private void learn(final Member member) {
        if (member.membership.isChanged()) {
            entries.putIfAbsent(entry(member, member.membership.index()), member.membership);
        }
    }

    /** Called before each action of a member. */
    void requireFollowsLog(final Member member) {
        final Membership named = member.membership;
        final Membership newest = newestInLog(member);
        if (newest.isChanged() || named.isChanged()) {
            Rule.MEMBERSHIP_FOLLOWS_LOG.require(
                    newest.equals(named),
                    () -> "it uses " + named + ", and its log " + member.log + " has "
                            + (newest.isChanged() ? newest : "no membership entry"));
        }
    }

    private Membership newestInLog(final Member member) {
        for (final Map.Entry<Entry, Membership> known : entries.entrySet()) {
            final long index = known.getKey().index();
            if (index <= member.log.lastIndex() && entry(member, index).equals(known.getKey())) {
                return known.getValue();
            }
        }
        return Membership.NONE;
    }

    /** Identifies the entry at an index of a member's log. A snapshot stands for the committed entries. */
    private Entry entry(final Member member, final long index) {
        final boolean isInSnapshot = index < member.log.firstIndex() - 1;
        return new Entry(index, isInSnapshot ? history.committedTermAt(index) : member.log.termAt(index));
    }
}
