package io.quorumlog.net.io;

import io.quorumlog.tls.TlsContext;

/**
 * How a node uses TLS.
 *
 * @param context its certificate and the signers that it trusts; null where neither port speaks TLS
 */
public record TlsSettings(TlsContext context, TlsMode clients, TlsMode peers) {
    /** No TLS at all. */
    public static final TlsSettings NONE = new TlsSettings(null, TlsMode.OFF, TlsMode.OFF);
}
