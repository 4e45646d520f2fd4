package io.quorumlog.net.io;

import io.quorumlog.tls.TlsContext;

/**
 * A node's TLS settings.
 *
 * @param context the node's certificate and trusted CAs; null if neither port uses TLS
 */
public record TlsSettings(TlsContext context, TlsMode clients, TlsMode peers) {
    /** TLS is off on both ports. */
    public static final TlsSettings NONE = new TlsSettings(null, TlsMode.OFF, TlsMode.OFF);
}
