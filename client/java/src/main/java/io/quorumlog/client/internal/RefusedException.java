package io.quorumlog.client.internal;

import java.io.IOException;

/**
 * A node refuses the client, or the client does not trust it. To ask it again is of no use before somebody changes a
 * password, a certificate or a setting. The message fits behind the node's address.
 */
public final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public RefusedException(String message) {
        super(message);
    }

    RefusedException(String message, Throwable cause) {
        super(message, cause);
    }
}
