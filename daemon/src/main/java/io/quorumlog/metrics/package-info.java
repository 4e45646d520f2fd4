/**
 * What a node measures of itself. {@link io.quorumlog.metrics.NodeCatalog} and the two other catalogs have every
 * metric's name and help text.
 *
 * <p>Each {@link io.quorumlog.metrics.Histogram} has one writer: the event loop, or the flush thread. The loop measures
 * by turns, never by entries. Whoever makes the text asks the loop for its {@link io.quorumlog.metrics.Figures}, so
 * that the loop's own numbers are not shared, and makes the text on another thread: the first ones take milliseconds.
 *
 * <p>Free of I/O, clocks and threads.
 */
package io.quorumlog.metrics;
