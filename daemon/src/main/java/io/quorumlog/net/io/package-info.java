/**
 * Networking building blocks that client and peer connections share: buffers and their pools, plaintext and TLS
 * transports, accepting connections, and TLS handshakes. {@link io.quorumlog.net.io.NetLimits} lists the limits and
 * timeouts, and {@link io.quorumlog.net.io.NetMemory} divides up the direct memory.
 */
package io.quorumlog.net.io;
