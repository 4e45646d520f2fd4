package io.quorumlog.sim;

/** Makes the disks of some members hang, or cuts members off, for longer than any request may wait. */
final class Outages {
    static final int MAX_TIMEOUTS = 40;
    private static final int MIN_TIMEOUTS = 25;

    private final Simulation simulation;
    private final SimRandom random;
    private final long timeoutNs;

    Outages(final Simulation simulation, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        timeoutNs = simulation.plan().electionTimeoutNs;
    }

    /** Schedules the next outage. */
    void start() {
        simulation.queue().after(random.between(3, MAX_TIMEOUTS / 2) * timeoutNs, this::begin);
    }

    private void begin() {
        if (simulation.isHealed()) {
            return;
        }
        final long lengthNs = random.between(MIN_TIMEOUTS, MAX_TIMEOUTS) * timeoutNs;
        final int hungPercent = (int) random.between(0, 3) * 50;
        for (final int id : simulation.members()) {
            if (!random.percent(60)) {
                continue;
            }
            if (random.percent(hungPercent)) {
                if (simulation.happens(Fault.HUNG_DISK)) {
                    simulation.node(id).disk().hang(lengthNs);
                }
            } else if (simulation.happens(Fault.LONG_PARTITION)) {
                simulation.network().isolate(id, lengthNs);
            }
        }
        simulation.queue().after(lengthNs, this::start);
    }
}
