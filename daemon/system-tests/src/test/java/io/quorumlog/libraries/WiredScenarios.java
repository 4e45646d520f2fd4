package io.quorumlog.libraries;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each test for each language, with a program that reaches a single node through a {@link Wire}. */
@ParameterizedClass
@MethodSource("io.quorumlog.libraries.Language#selected")
abstract class WiredScenarios extends Scenarios {
    private static final ProcessCluster CLUSTER = new ProcessCluster(1);

    @Parameter
    Language language;

    Wire wire;
    Driver app;

    @BeforeAll
    static void startNode() throws IOException {
        CLUSTER.open();
        CLUSTER.startAll();
        CLUSTER.awaitLevel(Level.NEWEST);
    }

    @AfterAll
    static void endNode() throws IOException {
        CLUSTER.close();
    }

    @BeforeEach
    void startProgram() throws IOException {
        wire = new Wire(CLUSTER.clientPort(1));
        app = launch(language, wire.address());
    }

    @AfterEach
    void closeWire() throws IOException {
        wire.close();
    }

    @Override
    ProcessCluster cluster() {
        return CLUSTER;
    }

    /** Starts a second program, which the wire's faults do not affect. */
    Driver rival() {
        return launch(language, CLUSTER.servers());
    }

    /** Declares the queue, by default with a timeout that never ends. */
    void declare(final String options) {
        app.call("declare", queue, "timeout=" + HOUR, options);
    }

    void work(final String queueOptions, final String workerOptions) {
        declare(queueOptions);
        app.call("start", queue, workerOptions);
    }

    /** Adds a job, waits until it runs, and returns its ID. */
    String running(final String name, final String steps) {
        final String id = add(name, steps);
        app.await("start " + name);
        return id;
    }

    void steal(final String id) {
        redis("XCLAIM", queue, "workers thief 0", id);
    }
}
