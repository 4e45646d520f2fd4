package io.quorumlog.bench.jobs;

import io.quorumlog.bench.Sample;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The result of one scenario on one system in one round. CPU time and log bytes are the leader's, per job. */
record Measurement(double rate, double p99Ms, double pauseMs, double cpuMicros, double logBytes) {
    /** After this many jobs, all clients are connected and the load is steady. */
    private static final int LEAD_IN_JOBS = 400;

    static Measurement take(final Broker broker, final Scenario scenario, final long turnNs)
            throws IOException, InterruptedException {
        final int leader = broker.awaitLeader();
        final int node = scenario == Scenario.FOLLOWER ? leader % Broker.REPLICAS + 1 : leader;
        try (JobLoad load = new JobLoad(broker, scenario, node)) {
            load.awaitMore(LEAD_IN_JOBS);
            final Measurement result = scenario.killsLeader()
                    ? ofFailover(broker, leader, load, turnNs)
                    : ofSteadyLoad(broker, leader, load, turnNs);
            load.finish();
            return result;
        } catch (IOException e) {
            throw new IOException(broker.name() + ", row " + scenario.option() + ": " + e.getMessage(), e);
        }
    }

    private static Measurement ofSteadyLoad(
            final Broker broker, final int leader, final JobLoad load, final long turnNs)
            throws IOException, InterruptedException {
        final double bytesBefore = broker.logBytes(leader);
        final Sample sample = Sample.time(List.of(broker.process(leader)), () -> {
            load.startMeasuring();
            final long before = load.finished();
            TimeUnit.NANOSECONDS.sleep(turnNs);
            load.awaitMore(1);
            return load.finished() - before;
        });
        return new Measurement(
                sample.rate(),
                load.p99Ms(),
                Double.NaN,
                sample.cpuNs().get(0) / 1e3 / sample.requests(),
                (broker.logBytes(leader) - bytesBefore) / sample.requests());
    }

    private static Measurement ofFailover(final Broker broker, final int leader, final JobLoad load, final long turnNs)
            throws IOException, InterruptedException {
        final ProcessHandle process = broker.process(leader);
        TimeUnit.NANOSECONDS.sleep(turnNs); // One node may have just restarted.
        load.startMeasuring();
        process.destroyForcibly();
        load.awaitMore(JobLoad.PACED_RATE);
        final double pauseMs = load.longestPauseMs();
        broker.restart(leader);
        return new Measurement(Double.NaN, Double.NaN, pauseMs, Double.NaN, Double.NaN);
    }
}
