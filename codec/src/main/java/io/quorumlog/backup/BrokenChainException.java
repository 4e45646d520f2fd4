package io.quorumlog.backup;

import java.io.IOException;

/** A segment is missing or damaged. The message names the restore point before it. */
public final class BrokenChainException extends IOException {
    private static final long serialVersionUID = 1L;

    /** The message without that advice. */
    public final String reason;

    BrokenChainException(final String reason, final Chain chain, final int segment) {
        super(reason
                + (segment == 0
                        ? ""
                        : "; to restore everything before it, use --before "
                                + (chain.segments().get(segment - 1).lastIndex() + 1)));
        this.reason = reason;
    }
}
