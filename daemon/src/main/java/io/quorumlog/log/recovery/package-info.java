/**
 * Reads a log's files without changing them. {@link io.quorumlog.log.recovery.Recovery} rebuilds the state at startup
 * and distinguishes a torn tail from damage. {@link io.quorumlog.log.recovery.LogSurvey} and
 * {@link io.quorumlog.log.recovery.Salvage} let an operator inspect an offline log.
 */
package io.quorumlog.log.recovery;
