package io.quorumlog.net.io;

/** Whether a port uses TLS. */
public enum TlsMode {
    /** Plaintext only. */
    OFF,
    /** Each connection may use either TLS or plaintext. */
    BOTH,
    /** TLS only. */
    ONLY
}
