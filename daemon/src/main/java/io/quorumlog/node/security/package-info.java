/** Loads the users file and the TLS certificates, and reloads them when they change. */
package io.quorumlog.node.security;
