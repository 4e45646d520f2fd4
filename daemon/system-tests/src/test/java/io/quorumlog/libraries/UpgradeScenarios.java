package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;

/** Gives each test three stopped nodes of the previous release, which it replaces as an operator would. */
@NullMarked
abstract class UpgradeScenarios extends VersionScenarios {
    static final List<Integer> NODES = List.of(1, 2, 3);

    /** The previous release can run at this level, but today's nodes can't. */
    static final int TOO_LOW = Level.OLDEST - 1;

    private final int firstHttpPort = FreePorts.nextRun(NODES.size());

    UpgradeScenarios() {
        super(NODES.size());
    }

    @BeforeEach
    void installPreviousRelease() {
        for (final int id : NODES) {
            cluster.giveVersion(id, Version.previous());
            cluster.setting(id, "http", firstHttpPort + id - 1);
        }
    }

    /** Starts all nodes with a {@code max-level} that keeps the cluster at {@link #TOO_LOW}. */
    void startAtTooLowLevel() {
        NODES.forEach(id -> cluster.setting(id, "max-level", TOO_LOW));
        cluster.startAll();
        cluster.awaitLevel(TOO_LOW);
    }

    /** Restarts a node in a version, with a {@code max-level} that both versions accept. */
    void restartWithoutLimit(final int id, final Version version) {
        cluster.setting(id, "max-level", Level.OLDEST);
        restart(id, version);
    }

    /** Does not wait for the new process. */
    void restart(final int id, final Version version) {
        assertEquals(0, cluster.terminate(id));
        cluster.giveVersion(id, version);
        cluster.start(id);
    }

    void awaitReady(final int id) {
        awaitReadiness(id, "200 ready");
    }

    /** Waits until the status and the text of the node's readiness check contain the pattern. */
    void awaitReadiness(final int id, final String pattern) {
        Awaitility.await("node " + id)
                .atMost(ProcessCluster.PATIENCE)
                .ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .untilAsserted(() -> assertFinds(pattern, readiness(id)));
    }

    private String readiness(final int id) {
        try {
            final URI uri = URI.create("http://127.0.0.1:" + (firstHttpPort + id - 1) + "/health/ready");
            final HttpURLConnection request = (HttpURLConnection) uri.toURL().openConnection();
            final int status = request.getResponseCode();
            try (InputStream body = status == 200 ? request.getInputStream() : request.getErrorStream()) {
                return status + " " + new String(body.readAllBytes(), UTF_8);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void assertLevel(final int level) {
        NODES.forEach(id -> assertEquals(level, cluster.figure(id, "level"), "the level of node " + id));
    }
}
