/** Tasks on a stopped node's data directory: {@code --verify}, {@code --dump} and {@code --trust-copy}. */
package io.quorumlog.node.offline;
