/** The state of a job's run, fields, errors, retry policies, middleware and the logger. */
@NullMarked
package io.quorumlog.jobs.internal.values;

import org.jspecify.annotations.NullMarked;
