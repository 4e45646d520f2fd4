package io.quorumlog.net.io;

import java.io.IOException;

/** The attachment of a selection key, which the loop calls when the socket is ready. Loop thread only. */
public interface SelectionHandler {
    /**
     * Does a bounded amount of the I/O that the socket is ready for. If more remains, the selector reports it again.
     *
     * @throws IOException if the connection failed
     * @throws io.quorumlog.codec.ProtocolException if the remote end violated the protocol
     */
    void onReady(long nowNs) throws IOException;

    /** Closes the connection after {@link #onReady} or a write has thrown an exception. */
    void onFailure(Exception reason);
}
