package io.quorumlog.node;

import io.quorumlog.node.process.ProcessExit;

/**
 * Answers SIGTERM and SIGINT: the node stops, and the process ends with status 0. This is the first thing that the
 * process makes, before there is a node, because until then the JVM answers the signals itself, with another status.
 * The JVM starts this thread. It is a class and no lambda, because the first lambda costs more than all of this.
 */
final class StopSignal extends Thread {
    private Node node; // guarded by this

    private StopSignal() {
        super("shutdown");
    }

    /** Answers the signals from now on. */
    static StopSignal install() {
        final StopSignal signal = new StopSignal();
        Runtime.getRuntime().addShutdownHook(signal);
        return signal;
    }

    /** Sets the node that a signal stops from now on. */
    synchronized void stops(final Node started) {
        node = started;
    }

    /**
     * Leaves the signals to the JVM, because there will be no node. The JVM's status says that the process was stopped.
     */
    void uninstall() {
        Runtime.getRuntime().removeShutdownHook(this);
    }

    private synchronized Node node() {
        return node;
    }

    /** Ends the process itself; otherwise its status would be the signal's. */
    @Override
    public void run() {
        final Node running = node();
        if (running == null) {
            // Nothing has been opened or said yet.
            Runtime.getRuntime().halt(ProcessExit.STOPPED);
        } else {
            running.stop();
        }
    }
}
