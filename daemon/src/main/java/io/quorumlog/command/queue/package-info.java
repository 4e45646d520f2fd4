/**
 * XQUEUE, which turns the declaration of a queue into the ordinary commands that the queue still lacks.
 *
 * <p>Names are held as strings with one character per byte, and a null value means that a setting is off.
 */
@NullMarked
package io.quorumlog.command.queue;

import org.jspecify.annotations.NullMarked;
