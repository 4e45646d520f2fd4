/**
 * Client connections. {@link io.quorumlog.net.client.ClientConnection} moves bytes between one socket and its session.
 * {@link io.quorumlog.net.client.ClientConnections} shares loop time and memory among all clients, applies
 * back-pressure, and closes dead or stalled clients.
 */
package io.quorumlog.net.client;
