package io.quorumlog.model;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A leader that holds entries back to send them together, tick by tick. Holding is a delay, which Raft bears at any place.
 * So the model asks only how long entries wait, and whether they wait for nothing.
 */
final class GatheringModel {
    private static final int TICKS = 200;
    private static final int LONGEST_TICKS = 10;
    private static final int MANY = 8;
    private static final int NEVER = Integer.MAX_VALUE;

    enum Rule {
        FEW_GO_AT_ONCE,
        TIME_RUNS_FROM_THE_FIRST_ENTRY,
        TIMER_ENDS_THE_WAIT_FOR_A_COMMIT,
        WITHOUT_A_BATCH_UNDER_WAY_THE_NEXT_TURN_IS_DUE
    }

    private final Set<Rule> rules = EnumSet.allOf(Rule.class);
    private int last;
    private int sent;
    private int committed;
    private int lastBatch;
    private int until = NEVER;
    private int timer = NEVER;

    private GatheringModel() {}

    /** @return what broke; null if nothing did */
    static String walk(final long seed, final Rule... leftOut) {
        final GatheringModel model = new GatheringModel();
        List.of(leftOut).forEach(model.rules::remove);
        return model.walk(new SplittableRandom(seed));
    }

    private String walk(final SplittableRandom random) {
        final int clients = 1 + random.nextInt(40);
        final int ticksToCommit = 1 + random.nextInt(30);
        int waited = 0;
        for (int now = 0; now < TICKS; now++) {
            final int before = last + committed;
            last += Math.min(random.nextBoolean() ? 0 : random.nextInt(MANY), clients - (last - committed));
            committed = random.nextInt(ticksToCommit) == 0 ? sent : committed;
            final boolean hasMoved = last + committed != before;
            if (hasMoved || now >= timer) {
                turn(now, hasMoved);
            }
            waited = last > sent ? waited + 1 : 0;
            if (waited > (clients == 1 ? 0 : LONGEST_TICKS)) {
                return "an entry waits for " + waited + " ticks among " + clients + " clients";
            }
            if (waited > 0 && !hasMoved && committed == sent) {
                return "an entry waits at an idle leader";
            }
        }
        return null;
    }

    private void turn(final int now, final boolean hasMoved) {
        timer = NEVER;
        if (last == sent) {
            return;
        }
        if (until == NEVER || hasMoved && !rules.contains(Rule.TIME_RUNS_FROM_THE_FIRST_ENTRY)) {
            until = now + LONGEST_TICKS;
        }
        final boolean areFew = lastBatch + last - sent < MANY && rules.contains(Rule.FEW_GO_AT_ONCE);
        if (areFew || now >= until || committed == sent && !hasMoved) {
            lastBatch = last - sent;
            sent = last;
            until = NEVER;
        } else if (committed == sent) {
            timer = rules.contains(Rule.WITHOUT_A_BATCH_UNDER_WAY_THE_NEXT_TURN_IS_DUE) ? now : until;
        } else if (rules.contains(Rule.TIMER_ENDS_THE_WAIT_FOR_A_COMMIT)) {
            timer = until;
        }
    }
}
