package io.quorumlog.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One cluster for all tests of a class that neither stop nor reconfigure its nodes. Starting nodes is most of a system
 * test's cost. Register it in a static field. The cluster starts on first use, and is replaced after a failed test.
 */
public final class SharedCluster implements AfterEachCallback, AfterAllCallback {
    private final Supplier<ProcessCluster> factory;
    private final Consumer<ProcessCluster> start;
    private ProcessCluster cluster;

    public SharedCluster(final int size) {
        this(size, ProcessCluster::startAll);
    }

    /** @param start configures and starts the nodes */
    public SharedCluster(final int size, final Consumer<ProcessCluster> start) {
        this(() -> new ProcessCluster(size), start);
    }

    /** For a subclass of {@link ProcessCluster}. */
    SharedCluster(final Supplier<ProcessCluster> factory, final Consumer<ProcessCluster> start) {
        this.factory = factory;
        this.start = start;
    }

    /** Returns the running cluster. Its log may hold entries from earlier tests. */
    public ProcessCluster get() {
        if (cluster == null) {
            cluster = factory.get();
            try {
                cluster.open();
            } catch (final IOException e) {
                throw new UncheckedIOException(e);
            }
            start.accept(cluster);
        }
        return cluster;
    }

    @Override
    public void afterEach(final ExtensionContext context) throws IOException {
        if (context.getExecutionException().isPresent()) {
            afterAll(context);
        }
    }

    @Override
    public void afterAll(final ExtensionContext context) throws IOException {
        if (cluster != null) {
            cluster.afterEach(context);
            cluster = null;
        }
    }
}
