/**
 * The internal stream that keeps plain entries readable after their files are deleted. {@code PlainCarrier} writes it, and
 * {@code CarriedEntries} reads it.
 */
@NullMarked
package io.quorumlog.stream.plain;

import org.jspecify.annotations.NullMarked;
