/** {@code scripts/bench libraries}: the job libraries beside BullMQ and Celery on Redis. */
@NullMarked
package io.quorumlog.bench.libraries;

import org.jspecify.annotations.NullMarked;
