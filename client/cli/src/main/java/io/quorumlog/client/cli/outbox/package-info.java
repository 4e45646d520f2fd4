/** The command {@code outbox}. Only this package uses the job library and the PostgreSQL driver. */
@NullMarked
package io.quorumlog.client.cli.outbox;

import org.jspecify.annotations.NullMarked;
