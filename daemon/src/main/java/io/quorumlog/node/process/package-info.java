/** Process exit and the standard streams. A blocked standard error never stalls the node or prevents its exit. */
package io.quorumlog.node.process;
