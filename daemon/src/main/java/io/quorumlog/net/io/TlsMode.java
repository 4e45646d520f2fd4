package io.quorumlog.net.io;

/** Whether a port speaks TLS. */
public enum TlsMode {
    /** It does not. */
    OFF,
    /** Each connection chooses. */
    BOTH,
    /** No connection may be plain. */
    ONLY
}
