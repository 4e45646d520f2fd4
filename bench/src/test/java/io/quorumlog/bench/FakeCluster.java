package io.quorumlog.bench;

import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** A cluster that answers in process, and records what happens to it. Its nodes are real processes, to take the signals. */
class FakeCluster implements ComparedCluster {
    private static final int LEADER = 2;

    private final List<String> logs;
    private final List<String> events;
    private final List<Process> nodes = new ArrayList<>();

    /** The reply to each append, by its number among all of this cluster's. */
    LongFunction<CompletableFuture<?>> reply = CompletableFuture::completedFuture;

    private long appends;

    FakeCluster(final List<String> events, final String... logs) throws IOException {
        this.events = events;
        this.logs = List.of(logs);
        for (int id = 1; id <= NODES; id++) {
            nodes.add(new ProcessBuilder("cat").start());
        }
        events.add("launch " + logs[0]);
    }

    boolean isLeaderStopped() {
        return new OsProcess(process(LEADER).pid()).isPaused();
    }

    @Override
    public List<String> logs() {
        return logs;
    }

    @Override
    public int awaitLeader(final String log) {
        return LEADER;
    }

    @Override
    public Client connect(final String log) {
        events.add("connect " + log);
        return new Client() {
            @Override
            public CompletableFuture<?> append(final byte[] payload) {
                return reply.apply(++appends);
            }

            @Override
            public CompareLoad.Figures measure(final int inFlight, final long measureNs)
                    throws IOException, InterruptedException {
                return figures(Client.super.measure(inFlight, measureNs), inFlight);
            }

            @Override
            public void close() {
                events.add("disconnect " + log);
            }
        };
    }

    CompareLoad.Figures figures(final CompareLoad.Figures measured, final int inFlight) {
        return measured;
    }

    @Override
    public ProcessHandle process(final int id) {
        return nodes.get(id - 1).toHandle();
    }

    /** A cat ends with status 0 at the end of its input, unless it was killed before. */
    @Override
    public void close() {
        final boolean isStopped = isLeaderStopped();
        final Process leader = nodes.get(LEADER - 1);
        try {
            leader.getOutputStream().close();
            final String fate = isStopped ? "stopped" : leader.onExit().join().exitValue() == 0 ? "running" : "killed";
            events.add("close " + logs.get(0) + ", leader " + fate);
        } catch (final IOException e) {
            throw new AssertionError(e);
        } finally {
            nodes.forEach(Process::destroyForcibly);
        }
    }
}
