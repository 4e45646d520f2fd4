/**
 * Connections between members. {@link io.quorumlog.net.peer.PeerLinks} holds one {@link io.quorumlog.net.peer.PeerLink}
 * per other member, which decides when to dial and which of two connections to keep. {@code PeerConnection} performs
 * the handshake and passes frames to the replica.
 */
package io.quorumlog.net.peer;
