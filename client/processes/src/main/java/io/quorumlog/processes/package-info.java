/** Nodes as child processes: what {@code quorumlog-test} and the daemon's own tests share. */
package io.quorumlog.processes;
