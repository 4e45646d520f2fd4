package io.quorumlog.node;

import io.quorumlog.node.process.ProcessExit;

/**
 * The shutdown hook for SIGTERM and SIGINT: stops the node and exits with status 0. The process installs it first,
 * before a node exists, because until then the JVM handles these signals with a different exit status. It is a class
 * rather than a lambda, because initializing the first lambda takes longer than installing the hook.
 */
final class StopSignal extends Thread {
    private Node node; // guarded by this

    private StopSignal() {
        super("shutdown");
    }

    static StopSignal install() {
        final StopSignal signal = new StopSignal();
        Runtime.getRuntime().addShutdownHook(signal);
        return signal;
    }

    /** Sets the node to stop when a signal arrives. */
    synchronized void setNode(final Node started) {
        node = started;
    }

    /** Restores the JVM's signal handling for offline tasks, so that the exit status shows an interruption. */
    void uninstall() {
        Runtime.getRuntime().removeShutdownHook(this);
    }

    private synchronized Node node() {
        return node;
    }

    /** Halts the JVM explicitly, because the exit status would otherwise be derived from the signal. */
    @Override
    public void run() {
        final Node running = node();
        if (running == null) {
            // Nothing has been opened or logged yet.
            Runtime.getRuntime().halt(ProcessExit.STOPPED);
        } else {
            running.stop();
        }
    }
}
