/**
 * How the nodes are reached, for the library, the text client and the console. Not for applications: it may change with
 * any release.
 *
 * <p>{@code NodeConnection} is the one way to a node. {@code Access} says who the client is.
 */
package io.quorumlog.client.internal;
