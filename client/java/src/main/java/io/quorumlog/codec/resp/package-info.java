/** A node's reply as {@link io.quorumlog.client.QuorumLogClient#command(String...)} returns it. */
package io.quorumlog.codec.resp;
