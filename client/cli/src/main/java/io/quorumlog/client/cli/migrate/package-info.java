/** The commands {@code import} and {@code export}. Names are binary, and held as strings with one character per byte. */
@NullMarked
package io.quorumlog.client.cli.migrate;

import org.jspecify.annotations.NullMarked;
