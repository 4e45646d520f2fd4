/**
 * TLS for sockets that do not block: certificates and keys from PEM files, and a stream over a socket. Clients and nodes
 * share it.
 */
package io.quorumlog.tls;
