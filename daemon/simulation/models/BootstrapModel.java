import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/**
 * Three empty members campaign, vote, bootstrap, copy the log and lose their disks, in every possible order. A member may
 * campaign at any time, because it can take a dead connection for a live one.
 *
 * <p>No reachable state may have the logs of two clusters. A campaign lasts at most five seconds, so the model lets only one
 * disk be lost during each. With two, the log could move to a member that has already voted.
 *
 * <p>Run it with {@code java daemon/simulation/models/BootstrapModel.java}. It checks the rules, not their implementation.
 */
final class BootstrapModel {
    enum Rule {
        /** An empty candidate needs the vote of every member, and not only of a majority. */
        NEEDS_ALL_VOTES,
        /** All members must grant its pre-vote, so none has entered the new term before. */
        TERM_IS_NEW_TO_ALL,
        /** A member that has a log does not vote for an empty candidate. */
        ONLY_EMPTY_MEMBERS_VOTE,
        /** A candidate that votes in a later term gives up the votes that it has collected. */
        VOTE_ENDS_OWN_CAMPAIGN
    }

    /**
     * @param cluster the cluster whose log the member holds, or {@link #NO_LOG}
     * @param votes a bit for each member that has voted for this one in its campaign
     * @param hasSeenWipe whether a disk was lost during that campaign
     */
    private record Member(int cluster, int term, int votes, boolean hasSeenWipe) {
        Member(final int cluster, final int term, final int votes) {
            this(cluster, term, votes, false);
        }

        Member withVote(final int voterId) {
            return new Member(cluster, term, votes | 1 << voterId, hasSeenWipe);
        }

        Member afterAnotherWipe() {
            return votes == 0 || hasSeenWipe ? new Member(cluster, term, 0) : new Member(cluster, term, votes, true);
        }
    }

    private static final int MEMBERS = 3;
    private static final int MAX_TERM = 4;
    private static final int NO_LOG = 0;
    private static final Member EMPTY = new Member(NO_LOG, 0, 0);

    private final Set<Rule> rules;

    private BootstrapModel(final Set<Rule> rules) {
        this.rules = rules;
    }

    /** Exits with status 1 unless the rules are sufficient together, and each of them is needed. */
    public static void main(final String[] arguments) {
        boolean isAsExpected = !new BootstrapModel(EnumSet.allOf(Rule.class)).findsViolation("with all rules");
        for (final Rule rule : Rule.values()) {
            final Set<Rule> others = EnumSet.complementOf(EnumSet.of(rule));
            isAsExpected &= new BootstrapModel(others).findsViolation("without " + rule);
        }
        System.exit(isAsExpected ? 0 : 1);
    }

    private boolean findsViolation(final String title) {
        final Set<List<Member>> seen = new HashSet<>(Set.of(List.of(EMPTY, EMPTY, EMPTY)));
        final Queue<List<Member>> unexplored = new ArrayDeque<>(seen);
        while (!unexplored.isEmpty()) {
            final List<Member> state = unexplored.remove();
            if (clusters(state) > 1) {
                System.out.println(title + ": two clusters in " + state);
                return true;
            }
            for (int id = 0; id < MEMBERS; id++) {
                steps(state, id).stream().filter(seen::add).forEach(unexplored::add);
            }
        }
        System.out.println(title + ": no violation in " + seen.size() + " states");
        return false;
    }

    private static int clusters(final List<Member> state) {
        final Set<Integer> clusters = new HashSet<>();
        state.forEach(member -> clusters.add(member.cluster()));
        clusters.remove(NO_LOG);
        return clusters.size();
    }

    private List<List<Member>> steps(final List<Member> state, final int id) {
        final Member member = state.get(id);
        final List<List<Member>> next = new ArrayList<>();
        next.add(with(state.stream().map(Member::afterAnotherWipe).toList(), id, EMPTY));
        final boolean hasPreVotes = !rules.contains(Rule.TERM_IS_NEW_TO_ALL)
                || state.stream().allMatch(other -> other.term() <= member.term());
        if (member.cluster() == NO_LOG && member.term() < MAX_TERM && hasPreVotes) {
            next.add(with(state, id, new Member(NO_LOG, member.term() + 1, 1 << id)));
        }
        if (Integer.bitCount(member.votes()) >= (rules.contains(Rule.NEEDS_ALL_VOTES) ? MEMBERS : MEMBERS / 2 + 1)) {
            next.add(with(state, id, new Member(unusedCluster(state), member.term(), 0)));
        }
        for (int otherId = 0; otherId < MEMBERS; otherId++) {
            final Member other = state.get(otherId);
            if (member.cluster() != NO_LOG && other.cluster() == NO_LOG && other.term() <= member.term()) {
                next.add(with(state, otherId, new Member(member.cluster(), member.term(), 0)));
            }
            final boolean mayVote = other.cluster() == NO_LOG || !rules.contains(Rule.ONLY_EMPTY_MEMBERS_VOTE);
            if (member.votes() != 0 && other.term() < member.term() && mayVote) {
                next.add(vote(state, id, otherId));
            }
        }
        return next;
    }

    /** A member enters the candidate's term with its vote, so it has one vote per term until it loses its disk. */
    private List<Member> vote(final List<Member> state, final int candidateId, final int voterId) {
        final Member candidate = state.get(candidateId);
        final Member voter = state.get(voterId);
        final int keptVotes = rules.contains(Rule.VOTE_ENDS_OWN_CAMPAIGN) ? 0 : voter.votes();
        final List<Member> voted = with(state, voterId, new Member(voter.cluster(), candidate.term(), keptVotes));
        return with(voted, candidateId, candidate.withVote(voterId));
    }

    private static int unusedCluster(final List<Member> state) {
        return state.stream().mapToInt(Member::cluster).max().orElseThrow() + 1;
    }

    private static List<Member> with(final List<Member> state, final int id, final Member member) {
        final List<Member> next = new ArrayList<>(state);
        next.set(id, member);
        return next;
    }
}
