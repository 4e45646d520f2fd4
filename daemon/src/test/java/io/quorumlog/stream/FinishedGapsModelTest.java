package io.quorumlog.stream;

import static io.quorumlog.replica.GroupReplies.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares TRIMACKED with a model, under random commands. A message must stay if it is among the newest n, or if any group has not
 * passed it or has it pending. Of the others, none may stay at the start of the stream, or in a long gap.
 */
@NullMarked
@Tag("slow")
class FinishedGapsModelTest extends QueueFixture {
    private static final int STEPS = 400;
    private static final List<String> GROUPS = List.of("g", "ordered");

    private final long seed = Long.getLong("seed", 1);
    private final SplittableRandom random = new SplittableRandom(seed);
    private NavigableSet<Integer> live = new TreeSet<>();
    private int longGap;
    private int kept;
    private int innerRemovals;

    @ParameterizedTest
    @CsvSource({"2, 0", "3, 5", "4, 0", "16, 2"})
    void onlyFinishedMessagesAreRemoved(final int fanOut, final int newest) {
        member = new SingleMember(8 << 20, TableLimits.DEFAULT.withStreams(64 << 20, fanOut, 4));
        longGap = fanOut * fanOut;
        kept = newest;
        start("", "REDELIVER 99000000");
        member.ask(
                "XGROUP CREATE s ordered 0",
                "XGROUP POLICY s ordered REDELIVER 99000000 MAXPENDING 1000 ORDERBY k",
                "XCFGSET s TRIMACKED " + kept);
        for (int step = 0; step < STEPS; step++) {
            change(GROUPS.get(random.nextInt(GROUPS.size())));
            // Short waits let the next change meet a search that has begun.
            for (int ms = random.nextInt(100); ms > 0; ms--) {
                member.iterate();
            }
            checkNeededMessagesStay();
            if (step % 10 == 0) {
                member.idle(20);
                checkNeededMessagesStay();
                checkFinishedMessagesAreGone();
            }
        }
        assertTrue(innerRemovals > 0, "seed " + seed + " removes nothing after a needed message");
    }

    private void change(final String group) {
        final int choice = random.nextInt(100);
        if (choice < 15) {
            addMessages(1 + random.nextInt(Math.max(30, longGap)));
        } else if (choice < 85) {
            work(group);
        } else if (choice < 88) {
            pending(group).stream()
                    .limit(1)
                    .forEach(id -> run("XNACK s " + group + " FAIL IDS 1 " + id + " DELAY 99000000"));
        } else if (choice < 91) {
            replay(group);
        } else if (choice < 94) {
            final int id = anyLiveId();
            run("XDEL s " + id);
            live.remove(id);
        } else if (choice < 98) {
            member.disk.free = random.nextBoolean() ? FinishedGapsTest.LOW_FREE_BYTES : FakeDisk.TOTAL_BYTES / 2;
        } else {
            member.restart();
        }
    }

    private void addMessages(final int count) {
        final int last = (int) field("XINFO STREAM s", "entries-added");
        add(random.ints(count, 'A', 'Z').mapToObj(Character::toString).collect(Collectors.joining()));
        live.addAll(range(last + 1, last + count));
    }

    /** A few messages stay unfinished for long, and others for a round. */
    private void work(final String group) {
        for (int round = random.nextInt(1, 6); round > 0; round--) {
            run("XREADGROUP GROUP " + group + " c STREAMS s >");
            final String ids = pending(group).stream()
                    .filter(id -> id % (longGap + 7) != 3 || random.nextInt(40) == 0)
                    .filter(id -> random.nextInt(10) > 0)
                    .limit(500)
                    .map(id -> " " + id)
                    .collect(Collectors.joining());
            run("XACK s " + group + " 0" + ids);
        }
    }

    /** A finished message may be removed until the reset takes effect, so the transaction reports what is left then. */
    private void replay(final String group) {
        final String reply = member.ask("MULTI", "XGROUP SETID s " + group + " " + anyLiveId(), "XRANGE s - +", "EXEC");
        live = new TreeSet<>(ids(reply));
    }

    private int anyLiveId() {
        return live.isEmpty() ? 1 : List.copyOf(live).get(random.nextInt(live.size()));
    }

    private void run(final String request) {
        final String reply = member.ask(request);
        assertFalse(reply.startsWith("-"), () -> request + ": " + reply);
    }

    private List<Integer> pending(final String group) {
        return read("XPENDING s " + group + " - + 100000");
    }

    private Set<Integer> pendingInAnyGroup() {
        return GROUPS.stream().flatMap(group -> pending(group).stream()).collect(Collectors.toSet());
    }

    private Set<Integer> needed() {
        // The only IDs in that reply are the positions of the groups.
        final int position =
                read("XINFO GROUPS s").stream().min(Integer::compare).orElseThrow();
        final Set<Integer> needed = new HashSet<>(pendingInAnyGroup());
        needed.addAll(live.tailSet(position, false));
        live.descendingSet().stream().limit(kept).forEach(needed::add);
        needed.retainAll(live);
        return needed;
    }

    private void checkNeededMessagesStay() {
        final Set<Integer> needed = needed();
        final NavigableSet<Integer> left = new TreeSet<>(read("XRANGE s - +"));
        assertTrue(left.containsAll(needed), () -> "seed " + seed + " needs " + needed + ", but leaves " + left);
        assertTrue(live.containsAll(left), "seed " + seed);
        live.removeAll(left);
        innerRemovals += left.isEmpty() ? 0 : live.tailSet(left.first()).size();
        live = left;
    }

    private void checkFinishedMessagesAreGone() {
        assertEquals(live.size(), member.number("XLEN s"), "seed " + seed);
        assertEquals(List.copyOf(live.descendingSet()), read("XREVRANGE s + -"), "seed " + seed);
        final Set<Integer> needed = needed();
        assertTrue(live.isEmpty() || needed.contains(live.first()), "seed " + seed + " leaves a finished start");

        // The ID of a deleted message ends a gap for as long as it is pending.
        needed.addAll(pendingInAnyGroup());
        final int shortestGap = member.disk.free == FinishedGapsTest.LOW_FREE_BYTES ? 1 : longGap;
        int gap = 0;
        for (final int id : range(1, live.isEmpty() ? 0 : live.last())) {
            gap = needed.contains(id) ? 0 : gap + (live.contains(id) ? 1 : 0);
            assertTrue(gap < shortestGap, "seed " + seed + " leaves the gap that has " + id);
        }
    }
}
