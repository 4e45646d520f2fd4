/**
 * The daemon process: wiring, startup and shutdown. {@link io.quorumlog.node.NodeMain} is the entry point. Flags and
 * environment variables become a {@link io.quorumlog.node.config.NodeConfig}, which is fully validated before anything
 * is opened. {@code NodeAssembly} creates the components from the other packages, and {@code Node} starts and stops
 * them in order.
 *
 * <p>Only this package and its sub-packages end the process. The exit status is 0 after a requested stop, 1 after a
 * startup failure or fatal error, 2 for an invalid setting, and 3 if a command can't write its output. Failures are
 * reported as one actionable line on standard error, never as a stack trace.
 */
package io.quorumlog.node;
