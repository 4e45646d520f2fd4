import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three members upgrade a cluster whose log is below the oldest level. They hold elections, replicate one entry at a time, replace
 * conflicting entries, crash, and restart with the next version, in every possible order.
 *
 * <p>In every reachable state, nothing that a new leader wrote may precede the raise in any log. A new leader must be able to
 * commit with the member that elected it, and any two new members must be able to elect one, so a new majority is never blocked.
 *
 * <p>Run it with {@code java daemon/simulation/models/RaiseModel.java}. It checks the rules, not their implementation.
 */
final class RaiseModel {
    enum Rule {
        /** A new leader whose log has no raise appends it as its first entry, and not at some later time. */
        RAISE_IS_FIRST_ENTRY,
        /** A new member refuses an old one, even before the raise. */
        OLD_MEMBERS_ARE_REFUSED
    }

    private enum Version {
        /** It allows less than the oldest level, so a leader whose log has the raise sends it nothing. */
        OLD,
        /** It allows the oldest level, but raises the level only by command. */
        PREVIOUS,
        NEW
    }

    private enum Kind {
        OLD_FORMAT,
        RAISE,
        /** Any other entry of a new leader, which has no gates for the levels below the oldest. */
        NEW_FORMAT
    }

    private record Entry(int term, Kind kind) {}

    private record Member(Version version, int term, boolean leads, List<Entry> log) {
        int indexOf(final Kind kind) {
            return log.stream().map(Entry::kind).toList().indexOf(kind);
        }

        boolean hasRaise() {
            return indexOf(Kind.RAISE) >= 0;
        }

        Kind ordinaryKind() {
            return version == Version.NEW ? Kind.NEW_FORMAT : Kind.OLD_FORMAT;
        }

        int lastTerm() {
            return log.isEmpty() ? 0 : log.get(log.size() - 1).term();
        }

        boolean isBehind(final Member other) {
            return lastTerm() == other.lastTerm() ? log.size() < other.log.size() : lastTerm() < other.lastTerm();
        }

        Member append(final Kind kind) {
            final Stream<Entry> entries = Stream.concat(log.stream(), Stream.of(new Entry(term, kind)));
            return new Member(version, term, leads, entries.toList());
        }

        Member follow(final int newTerm, final List<Entry> newLog) {
            return new Member(version, newTerm, false, newLog);
        }
    }

    /** Two members after a step between them. */
    private record Pair(Member leader, Member follower) {}

    private static final int MEMBERS = 3;
    private static final int MAX_TERM = 3;
    /** A leader's first entry may exceed it. */
    private static final int MAX_ENTRIES = 2;

    private final Set<Rule> rules;

    private RaiseModel(final Set<Rule> rules) {
        this.rules = rules;
    }

    /** Exits with status 1 unless the rules are sufficient together, and each of them is needed. */
    public static void main(final String[] arguments) {
        boolean isAsExpected = !new RaiseModel(EnumSet.allOf(Rule.class)).findsViolation("with all rules");
        for (final Rule rule : Rule.values()) {
            final Set<Rule> others = EnumSet.complementOf(EnumSet.of(rule));
            isAsExpected &= new RaiseModel(others).findsViolation("without " + rule);
        }
        System.exit(isAsExpected ? 0 : 1);
    }

    private boolean findsViolation(final String title) {
        final Member first = new Member(Version.OLD, 0, false, List.of());
        final Set<List<Member>> seen = new HashSet<>(Set.of(List.of(first, first, first)));
        final Queue<List<Member>> unexplored = new ArrayDeque<>(seen);
        while (!unexplored.isEmpty()) {
            final List<Member> state = unexplored.remove();
            for (int i = 0; i < MEMBERS; i++) {
                for (final int offset : List.of(1, 2)) {
                    final Member one = state.get(i);
                    final Member other = state.get((i + offset) % MEMBERS);
                    final Member third = state.get((i + 2 * offset) % MEMBERS);
                    final String violation = violation(one, other);
                    if (!violation.isEmpty()) {
                        System.out.println(title + ": " + violation + " in " + state);
                        return true;
                    }
                    steps(one, other, third)
                            .map(pair -> sorted(pair.leader(), pair.follower(), third))
                            .filter(seen::add)
                            .forEach(unexplored::add);
                }
            }
        }
        System.out.println(title + ": no violation in " + seen.size() + " states");
        return false;
    }

    /** Members have no identity, so states that differ only in their order are explored once. */
    private static List<Member> sorted(final Member... members) {
        return Stream.of(members).sorted(Comparator.comparingInt(Member::hashCode)).toList();
    }

    private String violation(final Member one, final Member other) {
        final int firstNew = one.indexOf(Kind.NEW_FORMAT);
        if (firstNew >= 0 && (!one.hasRaise() || firstNew < one.indexOf(Kind.RAISE))) {
            return "an entry of a new leader precedes the raise";
        }
        if (one.version() != Version.NEW) {
            return "";
        }
        if (!elect(one, other).allMatch(this::commits)) {
            return "a new member is elected, but can commit nothing";
        }
        final boolean elects = Stream.concat(elect(one, other), elect(other, one)).findAny().isPresent();
        return other.version() == Version.NEW && !elects ? "a new majority elects nobody" : "";
    }

    private boolean commits(final Pair pair) {
        return pair.follower().log().equals(pair.leader().log())
                || replicate(pair.leader(), pair.follower()).anyMatch(this::commits);
    }

    private Stream<Pair> steps(final Member one, final Member other, final Member third) {
        final Stream<Pair> elections = elect(one, other).filter(pair -> pair.leader().term() <= MAX_TERM);
        final Stream<Pair> ownSteps = ownSteps(one, other, third).stream().map(next -> new Pair(next, other));
        return Stream.concat(Stream.concat(elections, replicate(one, other)), ownSteps);
    }

    private List<Member> ownSteps(final Member member, final Member other, final Member third) {
        final List<Member> next = new ArrayList<>();
        final List<Entry> log = member.log();
        if (member.version() != Version.NEW) {
            next.add(new Member(Version.values()[member.version().ordinal() + 1], member.term(), false, log));
        }
        if (!member.leads()) {
            return next;
        }
        if (log.size() < MAX_ENTRIES) {
            next.add(member.append(member.ordinaryKind()));
        }
        if (member.version() != Version.OLD && !member.hasRaise()) {
            next.add(member.append(Kind.RAISE));
        }
        // A leader crashes, and may lose an entry that it has not flushed. An entry on two members counts as flushed.
        next.add(member.follow(member.term(), log));
        if (!other.log().equals(log) && !third.log().equals(log)) {
            next.add(member.follow(member.term(), log.subList(0, log.size() - 1)));
        }
        return next;
    }

    private Stream<Pair> elect(final Member candidate, final Member voter) {
        if (!areConnected(candidate, voter) || candidate.isBehind(voter)) {
            return Stream.empty();
        }
        final int term = Math.max(candidate.term(), voter.term()) + 1;
        final Member leader = new Member(candidate.version(), term, true, candidate.log());
        final boolean raises =
                leader.version() == Version.NEW && !leader.hasRaise() && rules.contains(Rule.RAISE_IS_FIRST_ENTRY);
        final Kind firstEntry = raises ? Kind.RAISE : leader.ordinaryKind();
        return Stream.of(new Pair(leader.append(firstEntry), voter.follow(term, voter.log())));
    }

    /** The follower stores the first entry that it lacks, in place of any conflicting ones. */
    private Stream<Pair> replicate(final Member leader, final Member follower) {
        final boolean isSpared = leader.hasRaise() && follower.version() == Version.OLD;
        if (!leader.leads() || follower.term() > leader.term() || !areConnected(leader, follower) || isSpared) {
            return Stream.empty();
        }
        return IntStream.rangeClosed(1, leader.log().size())
                .mapToObj(length -> leader.log().subList(0, length))
                .filter(log -> Collections.indexOfSubList(follower.log(), log) != 0)
                .limit(1)
                .map(log -> new Pair(leader, follower.follow(leader.term(), log)));
    }

    private boolean areConnected(final Member one, final Member other) {
        final boolean isOldAndNew =
                EnumSet.of(one.version(), other.version()).equals(EnumSet.of(Version.OLD, Version.NEW));
        return !isOldAndNew || !rules.contains(Rule.OLD_MEMBERS_ARE_REFUSED);
    }
}
