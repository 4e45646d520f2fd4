package io.quorumlog.bench.jobs;

import io.quorumlog.bench.cluster.ProcessGroup;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A running system with one job queue. Its nodes are numbered from 1. */
interface Broker {
    String QUEUE = "jobs";
    String GROUP = "workers";
    int REPLICAS = 3;
    int MAX_DELIVERIES = 5;

    /** A job whose delivery was lost with the leader comes again after this time. */
    int REDELIVER_MS = 5_000;

    int BLOCK_MS = 250;

    /** One thread's connection. */
    interface Client extends AutoCloseable {
        /** Returns once the server has confirmed the job. */
        void send(byte[] job) throws IOException, InterruptedException;

        /** Returns the next jobs, or none after {@link #BLOCK_MS}. */
        List<byte[]> take() throws IOException, InterruptedException;

        /** Acknowledges the jobs that it took last. */
        void acknowledge() throws IOException;

        @Override
        void close();
    }

    /** Starts a system, given its server program. */
    interface Launcher {
        Broker launch(String program, ProcessGroup processes) throws IOException;
    }

    String name();

    /** Says what is flushed and what is confirmed. */
    String configuration();

    boolean supports(Scenario scenario);

    /** Waits until the queue exists and has all its replicas, and returns the node that leads it. */
    int awaitLeader() throws IOException;

    Client connect(int node, Scenario scenario) throws IOException;

    /** The jobs that are not acknowledged, as the server counts them. */
    long unfinished(int leader) throws IOException;

    ProcessHandle process(int node);

    /** Starts a node whose process was killed. */
    void restart(int node) throws IOException;

    /** The bytes that a node has written to its log, or NaN if it does not report them. */
    default double logBytes(final int node) throws IOException {
        return Double.NaN;
    }

    /** The addresses for the job library, if it can use this system. */
    default Optional<String> libraryServers() {
        return Optional.empty();
    }
}
