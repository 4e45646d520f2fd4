import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Leaders append plain entries, carry them in runs, trim, move and drop runs, release files, and lose uncommitted entries to their
 * successors, in every possible order.
 *
 * <p>Every state is read through each member that it allows. A member may start at any snapshot that has been released, may lack
 * the newest entries, and may know less to be committed than the leader. It must return the next plain entry, wait, or report a
 * deletion that a committed TRIM has asked for. A member that has caught up must not wait. If a member becomes the only survivor,
 * it must return each entry of the runs in its files, and must still skip none silently.
 *
 * <p>Run it with {@code java daemon/simulation/models/CarryingModel.java}. It checks the rules, not their implementation.
 */
final class CarryingModel {
    enum Rule {
        /** Compaction trims only as far as the runs before it in the log have carried. */
        TRIM_FOLLOWS_ITS_RUNS,
        /** The trim of compaction does not raise the plain trim point. */
        COMPACTION_KEEPS_PLAIN_ENTRIES,
        /** Nor does the trim of a recovery. */
        RECOVERY_KEEPS_PLAIN_ENTRIES,
        /** A new leader continues after the stream's last ID, and not where it had stopped. */
        LEADER_CONTINUES_AFTER_THE_LAST_ID,
        /** Runs are dropped only below the committed plain trim point. */
        DROP_AWAITS_THE_COMMIT,
        /** A move drops only the records below the committed plain trim point. */
        MOVE_AWAITS_THE_COMMIT,
        /** No file is released that holds a live run. */
        RUNS_KEEP_THEIR_FILES,
        /** A snapshot has the plain trim point beside the log's. */
        SNAPSHOT_HAS_THE_PLAIN_TRIM_POINT,
        /** A reader compares its position with the index that precedes a run. */
        READER_CHECKS_THE_PRECEDING_INDEX,
        /** A reader that finds no run compares its position with the snapshot's last plain entry. */
        READER_CHECKS_THE_LAST_PLAIN_INDEX,
        /** A run counts as lost only after the member has the entry that released its snapshot. */
        READER_AWAITS_THE_RELEASE
    }

    private enum Kind {
        PLAIN,
        /** It holds the plain entries after {@code preceding}, up to its value. It replaces a run with the same value. */
        RUN,
        /** It removes the runs whose value is below its own. */
        DROP,
        /** The command, which deletes the plain entries below its value. */
        TRIM,
        COMPACTION,
        /** The files below its value may be deleted. */
        RELEASE
    }

    private record Entry(Kind kind, int value, int preceding) {}

    private record Run(int position, int preceding, int last) {}

    /** Entries from index 1. The trimmed ones stay here, as the witness. */
    private record Log(List<Entry> entries) {
        int last() {
            return entries.size();
        }

        Log upTo(final int index) {
            return new Log(List.copyOf(entries.subList(0, index)));
        }

        Log with(final Entry entry) {
            return new Log(Stream.concat(entries.stream(), Stream.of(entry)).toList());
        }

        IntStream indexesOf(final Kind kind) {
            return IntStream.rangeClosed(1, last()).filter(index -> entries.get(index - 1).kind() == kind);
        }

        int highest(final Kind kind, final int upTo) {
            int highest = 1;
            for (final Entry entry : entries.subList(0, upTo)) {
                highest = entry.kind() == kind ? Math.max(highest, entry.value()) : highest;
            }
            return highest;
        }

        int trimPoint(final int upTo) {
            return Math.max(highest(Kind.TRIM, upTo), highest(Kind.COMPACTION, upTo));
        }

        int nextPlain(final int from) {
            return indexesOf(Kind.PLAIN).filter(index -> index >= from).findFirst().orElse(NONE);
        }

        int plainBefore(final int end) {
            return indexesOf(Kind.PLAIN).filter(index -> index < end).max().orElse(0);
        }

        int lastId() {
            return indexesOf(Kind.RUN).map(index -> entries.get(index - 1).value()).max().orElse(0);
        }

        /** The live runs in the order of their IDs. A table includes uncommitted entries. */
        Collection<Run> runs() {
            final TreeMap<Integer, Run> runs = new TreeMap<>();
            for (int index = 1; index <= last(); index++) {
                final Entry entry = entries.get(index - 1);
                if (entry.kind() == Kind.RUN) {
                    runs.put(entry.value(), new Run(index, entry.preceding(), entry.value()));
                } else if (entry.kind() == Kind.DROP) {
                    runs.headMap(entry.value()).clear();
                }
            }
            return runs.values();
        }
    }

    /** @param carried the last index that the leader believes to be carried */
    private record Cluster(Log log, int commit, int carried) {
        Cluster append(final Kind kind, final int value, final int preceding) {
            final int newCarried = kind == Kind.RUN ? Math.max(carried, value) : carried;
            return new Cluster(log.with(new Entry(kind, value, preceding)), commit, newCarried);
        }
    }

    /** @param base the index of its snapshot, after which its files start */
    private record Member(Log log, int base, int commit, boolean isSurvivor) {}

    /** The other results of a read are indexes. */
    private static final int NONE = Integer.MAX_VALUE;

    private static final int TRIMMED = -1;
    private static final int WAITS = -2;

    private static final int MAX_ENTRIES = 8;
    private static final int MAX_PLAIN_ENTRIES = 3;

    private final Set<Rule> rules;

    private CarryingModel(final Set<Rule> rules) {
        this.rules = rules;
    }

    /** Exits with status 1 unless the rules are sufficient together, and each of them is needed. */
    public static void main(final String[] arguments) {
        boolean isAsExpected = !new CarryingModel(EnumSet.allOf(Rule.class)).findsViolation("with all rules");
        for (final Rule rule : Rule.values()) {
            final Set<Rule> others = EnumSet.complementOf(EnumSet.of(rule));
            isAsExpected &= new CarryingModel(others).findsViolation("without " + rule);
        }
        System.exit(isAsExpected ? 0 : 1);
    }

    private boolean findsViolation(final String title) {
        final Set<Cluster> seen = new HashSet<>(Set.of(new Cluster(new Log(List.of()), 0, 0)));
        final Queue<Cluster> unexplored = new ArrayDeque<>(seen);
        while (!unexplored.isEmpty()) {
            final Cluster cluster = unexplored.remove();
            for (final Member member : members(cluster)) {
                final String violation = violation(cluster, member);
                if (!violation.isEmpty()) {
                    System.out.println(title + ": " + violation + " in " + member);
                    return true;
                }
            }
            steps(cluster).stream().filter(seen::add).forEach(unexplored::add);
        }
        System.out.println(title + ": no violation in " + seen.size() + " states");
        return false;
    }

    // Leaders.

    private List<Cluster> steps(final Cluster cluster) {
        final Log log = cluster.log();
        final List<Cluster> next = new ArrayList<>();
        if (cluster.commit() < log.last()) {
            next.add(new Cluster(log, cluster.commit() + 1, cluster.carried()));
            final Log successor = log.upTo(log.last() - 1);
            final boolean forgets = rules.contains(Rule.LEADER_CONTINUES_AFTER_THE_LAST_ID);
            next.add(new Cluster(successor, cluster.commit(), forgets ? successor.lastId() : cluster.carried()));
        }
        if (log.last() < MAX_ENTRIES) {
            if (log.indexesOf(Kind.PLAIN).count() < MAX_PLAIN_ENTRIES) {
                next.add(cluster.append(Kind.PLAIN, 0, 0));
            }
            carry(cluster, next);
            trim(cluster, next);
            clean(cluster, next);
        }
        return next;
    }

    private int firstUncarried(final Cluster cluster) {
        final Log log = cluster.log();
        return log.nextPlain(Math.max(log.trimPoint(log.last()), cluster.carried() + 1));
    }

    private void carry(final Cluster cluster, final List<Cluster> next) {
        final Log log = cluster.log();
        final int first = firstUncarried(cluster);
        for (int last = first; last <= cluster.commit(); last = log.nextPlain(last + 1)) {
            next.add(cluster.append(Kind.RUN, last, log.plainBefore(first)));
        }
    }

    /** Only a trim that passes a plain entry or a run changes anything. */
    private void trim(final Cluster cluster, final List<Cluster> next) {
        final Log log = cluster.log();
        final int carriedBefore = rules.contains(Rule.TRIM_FOLLOWS_ITS_RUNS) ? firstUncarried(cluster) : NONE;
        for (int index = 1; index <= cluster.commit(); index++) {
            final Kind kind = log.entries().get(index - 1).kind();
            if (kind == Kind.PLAIN && index >= log.highest(Kind.TRIM, log.last())) {
                next.add(cluster.append(Kind.TRIM, index + 1, 0));
            }
            if ((kind == Kind.PLAIN || kind == Kind.RUN) && index >= log.trimPoint(log.last()) && index < carriedBefore) {
                next.add(cluster.append(Kind.COMPACTION, index + 1, 0));
            }
        }
    }

    private void clean(final Cluster cluster, final List<Cluster> next) {
        final Log log = cluster.log();
        final int dropPoint = deletionPoint(cluster, Rule.DROP_AWAITS_THE_COMMIT);
        final int movePoint = deletionPoint(cluster, Rule.MOVE_AWAITS_THE_COMMIT);
        final int trimPoint = log.trimPoint(cluster.commit());
        int released = trimPoint;
        for (final Run run : log.runs()) {
            if (run.last() < dropPoint) {
                next.add(cluster.append(Kind.DROP, run.last() + 1, 0));
            }
            if (run.position() < trimPoint) {
                final int dropped = log.plainBefore(Math.min(movePoint, run.last()));
                next.add(cluster.append(Kind.RUN, run.last(), Math.max(run.preceding(), dropped)));
            }
            released = rules.contains(Rule.RUNS_KEEP_THEIR_FILES) ? Math.min(released, run.position()) : released;
        }
        if (released > log.highest(Kind.RELEASE, log.last())) {
            next.add(cluster.append(Kind.RELEASE, released, 0));
        }
    }

    private int deletionPoint(final Cluster cluster, final Rule awaitsCommit) {
        return plainTrimPoint(cluster.log(), rules.contains(awaitsCommit) ? cluster.commit() : cluster.log().last());
    }

    private int plainTrimPoint(final Log log, final int upTo) {
        return rules.contains(Rule.COMPACTION_KEEPS_PLAIN_ENTRIES) ? log.highest(Kind.TRIM, upTo) : log.trimPoint(upTo);
    }

    // Members.

    /** A member with entries that were superseded is one of an earlier state, and one without a snapshot reads only its files. */
    private List<Member> members(final Cluster cluster) {
        final List<Member> members = new ArrayList<>();
        for (int base = 1; base < cluster.log().highest(Kind.RELEASE, cluster.commit()); base++) {
            for (int last = base; last <= cluster.log().last(); last++) {
                final Log log = cluster.log().upTo(last);
                members.add(new Member(log, base, last, true));
                for (int commit = base; commit <= Math.min(last, cluster.commit()); commit++) {
                    members.add(new Member(log, base, commit, false));
                }
            }
        }
        return members;
    }

    private String violation(final Cluster cluster, final Member member) {
        final Log log = member.log();
        final int deletedBefore = member.isSurvivor()
                ? log.highest(Kind.TRIM, log.last())
                : cluster.log().highest(Kind.TRIM, cluster.commit());
        for (int from = 1; from <= member.base(); from++) {
            final int wanted = log.nextPlain(from);
            if (wanted > member.base()) {
                break;
            }
            final int result = read(member, from);
            if (result == TRIMMED && from >= deletedBefore && (!member.isSurvivor() || isInAFile(member, wanted))) {
                return "the untrimmed entry " + wanted + " gets TRIMMED";
            }
            if (result == WAITS && member.commit() == cluster.log().last()) {
                return "a member that has caught up does not return entry " + wanted;
            }
            if (result > 0 && result != wanted) {
                return "a reader skips entry " + wanted;
            }
        }
        return "";
    }

    private static boolean isInAFile(final Member member, final int index) {
        return member.log().runs().stream()
                .anyMatch(run -> run.position() > member.base() && run.preceding() < index && index <= run.last());
    }

    /** The result of a read from an index that the member's files no longer have. */
    private int read(final Member member, final int from) {
        final Log log = member.log();
        if (from < knownPlainTrimPoint(member)) {
            return TRIMMED;
        }
        // A recovery removes the runs whose files are gone. Otherwise the table is not ready until they have been moved.
        final List<Run> runs = log.runs().stream().filter(run -> run.position() > member.base()).toList();
        if (runs.size() < log.runs().size() && !member.isSurvivor()) {
            return WAITS;
        }
        final Run run = runs.stream().filter(each -> each.last() >= from).findFirst().orElse(null);
        if (run == null && !rules.contains(Rule.READER_CHECKS_THE_LAST_PLAIN_INDEX)) {
            return log.nextPlain(member.base() + 1);
        }
        if (run != null && (run.preceding() < from || !rules.contains(Rule.READER_CHECKS_THE_PRECEDING_INDEX))) {
            return log.nextPlain(Math.max(from, run.preceding() + 1));
        }
        final boolean isReleased = member.isSurvivor() || log.highest(Kind.RELEASE, member.commit()) > member.base();
        return isReleased || !rules.contains(Rule.READER_AWAITS_THE_RELEASE) ? TRIMMED : WAITS;
    }

    private int knownPlainTrimPoint(final Member member) {
        final Log log = member.log();
        if (member.isSurvivor() && !rules.contains(Rule.RECOVERY_KEEPS_PLAIN_ENTRIES) && log.trimPoint(log.last()) <= member.base()) {
            return member.base() + 1;
        }
        final int restored = rules.contains(Rule.SNAPSHOT_HAS_THE_PLAIN_TRIM_POINT) ? 1 : log.trimPoint(member.base());
        return Math.max(restored, plainTrimPoint(log, member.commit()));
    }
}
