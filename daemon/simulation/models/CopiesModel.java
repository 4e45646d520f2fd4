import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Three members whose disks may go back in time, one at a time. Members campaign, vote, ask each other, replicate and
 * commit in any order; votes arrive late. Looks for a leader that lacks what is committed, and for two entries
 * committed at one index.
 *
 * <p>Run it with {@code java daemon/simulation/models/CopiesModel.java}. It checks the rules, not their implementation.
 */
final class CopiesModel {
    /** What {@code docs/internals/blank-members.md} demands of a member that runs on an older copy. */
    enum Rule {
        /** It is blank: it counts for nothing until a leader has brought it up to date. */
        COPY_IS_BLANK,
        /** It leads only with the votes of all. */
        BLANK_LEADER_NEEDS_ALL,
        /** It campaigns only in a term that nobody has entered, as the pre-votes of all say. */
        BLANK_LEADER_TAKES_A_NEW_TERM,
        /** It votes for another one only when every other member says that it may. */
        BLANK_VOTER_ASKS_ALL
    }

    private static final int MEMBERS = 3;
    private static final int MOST_ENTRIES = 12;
    private static final int LAST_TERM = 40;
    private static final int STEPS = 600;
    private static final int NOBODY = -1;
    private static final int WALKS = 10_000;
    /** Shortly before one of the few walks that need {@link Rule#BLANK_LEADER_TAKES_A_NEW_TERM}. */
    private static final long FIRST_NEW_TERM_WALK = 500_700;

    private enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    private record Entry(int term, int number) {}

    private record Vote(int from, int to, int term, boolean blank) {}

    private static final class Member {
        // On the disk.
        private int term = 1;
        private int votedFor = NOBODY;
        private boolean blank;
        private int committed;
        private List<Entry> log = new ArrayList<>();

        // In memory.
        private Role role = Role.FOLLOWER;
        private boolean wonByBlank;
        private int firstOfTerm;
        private int inquiredFor = NOBODY;
        private final Set<Integer> votes = new TreeSet<>();
        private final Set<Integer> agreed = new TreeSet<>();
        private final int[] match = new int[MEMBERS];
        /** By follower: up to where it must hold the log for its blankness to end; 0 while that is not known. */
        private final int[] blankUntil = new int[MEMBERS];
        /** By follower: the others that have answered since it connected. */
        private final List<Set<Integer>> confirmed = new ArrayList<>();

        Member() {
            for (int i = 0; i < MEMBERS; i++) {
                confirmed.add(new TreeSet<>());
            }
        }

        /** A new process on the same disk, or on a copy of it. */
        Member restarted() {
            final Member next = new Member();
            next.term = term;
            next.votedFor = votedFor;
            next.blank = blank;
            next.committed = committed;
            next.log = new ArrayList<>(log);
            return next;
        }

        int lastTerm() {
            return log.isEmpty() ? 0 : log.get(log.size() - 1).term;
        }

        boolean lacksNothingOf(final Member other) {
            return lastTerm() > other.lastTerm() || lastTerm() == other.lastTerm() && log.size() >= other.log.size();
        }

        void enter(final int later) {
            if (later > term) {
                term = later;
                votedFor = NOBODY;
                role = Role.FOLLOWER;
                inquiredFor = NOBODY;
                agreed.clear();
            }
        }
    }

    private record Committed(Entry entry, int inTerm) {}

    private final SplittableRandom random;
    private final Set<Rule> rules;
    private final Member[] members = new Member[MEMBERS];
    private final Member[] copies = new Member[MEMBERS];
    private final List<Vote> votesUnderWay = new ArrayList<>();
    private final List<Committed> committed = new ArrayList<>();
    private int entries;

    private CopiesModel(final long walk, final Set<Rule> rules) {
        random = new SplittableRandom(walk);
        this.rules = rules;
        Arrays.setAll(members, i -> new Member());
    }

    /** Exits with status 1 unless the rules are safe together, and each of them is needed. */
    public static void main(final String[] arguments) {
        boolean isAsExpected = !findsViolation("with all rules", 0);
        for (final Rule rule : Rule.values()) {
            final long first = rule == Rule.BLANK_LEADER_TAKES_A_NEW_TERM ? FIRST_NEW_TERM_WALK : 0;
            isAsExpected &= findsViolation("without " + rule, first, rule);
        }
        System.exit(isAsExpected ? 0 : 1);
    }

    private static boolean findsViolation(final String title, final long first, final Rule... leftOut) {
        for (long number = first; number < first + WALKS; number++) {
            final String violation = walk(number, leftOut);
            if (violation != null) {
                System.out.println(title + ": in walk " + number + ", " + violation);
                return true;
            }
        }
        System.out.println(title + ": no violation in " + WALKS + " walks");
        return false;
    }

    /** Walks once. Returns what broke; null if nothing did. */
    static String walk(final long number, final Rule... leftOut) {
        final Set<Rule> rules = EnumSet.allOf(Rule.class);
        rules.removeAll(List.of(leftOut));
        final CopiesModel model = new CopiesModel(number, rules);
        String broken = null;
        for (int step = 0; step < STEPS && broken == null; step++) {
            broken = model.step();
        }
        return broken;
    }

    private String step() {
        final int one = random.nextInt(MEMBERS);
        final int other = (one + 1 + random.nextInt(MEMBERS - 1)) % MEMBERS;
        final Member member = members[one];
        return switch (random.nextInt(16)) {
            case 0 -> campaign(one);
            case 1, 2, 3 -> member.role == Role.CANDIDATE ? askForVote(one, other) : null;
            case 4, 5 -> member.inquiredFor == NOBODY ? null : inquire(one, other);
            case 6, 7 ->
                votesUnderWay.isEmpty() ? null : onVote(votesUnderWay.remove(random.nextInt(votesUnderWay.size())));
            case 8 -> member.role == Role.LEADER && member.log.size() < MOST_ENTRIES ? append(member) : null;
            case 9, 10, 11 -> member.role == Role.LEADER ? replicate(one, other) : null;
            case 12 -> member.role == Role.LEADER ? commit(one) : null;
            case 13 -> keepCopy(one);
            case 14 -> random.nextInt(4) == 0 ? goBack(one) : null;
            default -> random.nextInt(3) == 0 ? restart(one, member.restarted()) : null;
        };
    }

    // Disks.

    private String keepCopy(final int id) {
        if (random.nextInt(3) == 0) {
            copies[id] = members[id].restarted();
        }
        return null;
    }

    /** Never so many at a time that a majority has forgotten something. */
    private String goBack(final int id) {
        for (int i = 0; i < MEMBERS; i++) {
            if (i != id && members[i].blank) {
                return null;
            }
        }
        if (copies[id] == null) {
            return null;
        }
        copies[id].blank = rules.contains(Rule.COPY_IS_BLANK);
        restart(id, copies[id]);
        copies[id] = null;
        return null;
    }

    private String restart(final int id, final Member next) {
        members[id] = next;
        for (final Member other : members) {
            other.match[id] = 0;
            other.blankUntil[id] = 0;
            other.confirmed.get(id).clear();
            other.agreed.remove(id);
        }
        return null;
    }

    // Elections.

    private String campaign(final int id) {
        final Member member = members[id];
        if (member.role == Role.LEADER || member.term == LAST_TERM || member.blank && member.log.isEmpty()) {
            return null;
        }
        if (member.blank && rules.contains(Rule.BLANK_LEADER_TAKES_A_NEW_TERM)) {
            final int before = member.term;
            for (final Member other : members) {
                member.enter(other.term);
            }
            if (member.term > before) {
                return null; // A pre-vote was refused.
            }
        }
        member.enter(member.term + 1);
        member.votedFor = id;
        member.role = Role.CANDIDATE;
        member.wonByBlank = member.blank;
        member.votes.clear();
        member.votes.add(id);
        return null;
    }

    private String askForVote(final int candidate, final int id) {
        final Member asking = members[candidate];
        final Member voter = members[id];
        voter.enter(asking.term);
        if (!mayVote(voter, candidate, asking.term)) {
            return null;
        }
        if (voter.blank && !asking.blank && voter.votedFor == NOBODY && rules.contains(Rule.BLANK_VOTER_ASKS_ALL)) {
            voter.inquiredFor = voter.inquiredFor == NOBODY ? candidate : voter.inquiredFor;
            return null;
        }
        return vote(id, candidate);
    }

    private boolean mayVote(final Member voter, final int candidate, final int term) {
        return voter.term == term
                && voter.role != Role.LEADER
                && (voter.votedFor == NOBODY || voter.votedFor == candidate)
                && members[candidate].lacksNothingOf(voter);
    }

    private String vote(final int voter, final int candidate) {
        final Member member = members[voter];
        member.votedFor = candidate;
        member.role = Role.FOLLOWER;
        member.inquiredFor = NOBODY;
        votesUnderWay.add(new Vote(voter, candidate, member.term, member.blank));
        return null;
    }

    /** A blank voter asks another member whether it may. */
    private String inquire(final int id, final int asked) {
        final Member voter = members[id];
        final int candidate = voter.inquiredFor;
        if (asked == candidate || members[candidate].term != voter.term) {
            return null;
        }
        members[asked].enter(voter.term);
        if (mayVote(members[asked], candidate, voter.term)) {
            voter.agreed.add(asked);
        }
        return voter.agreed.size() == MEMBERS - 2 ? vote(id, candidate) : null;
    }

    private String onVote(final Vote vote) {
        final Member candidate = members[vote.to];
        if (candidate.role != Role.CANDIDATE || candidate.term != vote.term) {
            return null;
        }
        candidate.votes.add(vote.from);
        candidate.wonByBlank |= vote.blank;
        final boolean needsAll = candidate.blank && rules.contains(Rule.BLANK_LEADER_NEEDS_ALL);
        if (candidate.votes.size() < (needsAll ? MEMBERS : MEMBERS / 2 + 1)) {
            return null;
        }
        candidate.blank = false;
        for (int i = 0; i < committed.size(); i++) {
            final Committed each = committed.get(i);
            if (each.inTerm < candidate.term
                    && (i >= candidate.log.size() || !candidate.log.get(i).equals(each.entry))) {
                return "member " + vote.to + " leads term " + candidate.term + " without committed entry " + (i + 1);
            }
        }
        if (candidate.log.size() == MOST_ENTRIES) {
            candidate.role = Role.FOLLOWER;
            return null;
        }
        candidate.role = Role.LEADER;
        append(candidate);
        candidate.firstOfTerm = candidate.log.size();
        Arrays.fill(candidate.match, 0);
        Arrays.fill(candidate.blankUntil, candidate.wonByBlank ? candidate.firstOfTerm : 0);
        candidate.confirmed.forEach(Set::clear);
        return null;
    }

    // Entries.

    private String append(final Member leader) {
        leader.log.add(new Entry(leader.term, ++entries));
        return null;
    }

    /** The follower takes the leader's log up to some entry, and answers. */
    private String replicate(final int leading, final int id) {
        final Member leader = members[leading];
        final Member follower = members[id];
        follower.enter(leader.term);
        if (follower.term != leader.term) {
            return null;
        }
        if (follower.role == Role.LEADER) {
            return "two lead term " + leader.term;
        }
        follower.role = Role.FOLLOWER;
        final int upTo = random.nextInt(leader.log.size() + 1);
        int same = 0;
        while (same < Math.min(upTo, follower.log.size())
                && leader.log.get(same).equals(follower.log.get(same))) {
            same++;
        }
        if (same < upTo) {
            if (same < follower.committed) {
                return "the leader contradicts what member " + id + " knows to be committed at " + (same + 1);
            }
            follower.log = new ArrayList<>(leader.log.subList(0, upTo));
        }
        leader.match[id] = Math.max(leader.match[id], upTo);
        follower.committed = Math.max(follower.committed, Math.min(leader.committed, upTo));
        if (follower.blank) {
            endBlankness(leader, leading, id);
        } else {
            leader.confirmed.forEach(others -> others.add(id));
        }
        return null;
    }

    private void endBlankness(final Member leader, final int leading, final int id) {
        final long others =
                leader.confirmed.get(id).stream().filter(i -> i != id).count();
        if (leader.blankUntil[id] == 0 && others == MEMBERS - 2 && leader.committed >= leader.firstOfTerm) {
            leader.blankUntil[id] = leader.committed;
        }
        final Member follower = members[id];
        if (leader.blankUntil[id] > 0 && leader.match[id] >= leader.blankUntil[id]) {
            follower.blank = false;
            follower.votedFor = follower.votedFor == NOBODY ? leading : follower.votedFor;
        }
    }

    private String commit(final int id) {
        final Member leader = members[id];
        final int[] held = new int[MEMBERS];
        Arrays.setAll(held, i -> i == id ? leader.log.size() : members[i].blank ? 0 : leader.match[i]);
        Arrays.sort(held);
        final int index = held[(MEMBERS - 1) / 2];
        if (index <= leader.committed || leader.log.get(index - 1).term != leader.term) {
            return null;
        }
        leader.committed = index;
        for (int i = 0; i < index; i++) {
            if (i == committed.size()) {
                committed.add(new Committed(leader.log.get(i), leader.term));
            } else if (!committed.get(i).entry.equals(leader.log.get(i))) {
                return "two entries are committed at " + (i + 1);
            }
        }
        return null;
    }
}
