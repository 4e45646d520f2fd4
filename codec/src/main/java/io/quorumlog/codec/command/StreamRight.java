package io.quorumlog.codec.command;

import java.util.Locale;

/** What a user with the role {@code streams} may do on the streams that match a pattern. */
public enum StreamRight {
    /** Commands that change nothing, and WATCH. */
    READ,
    /** XADD without trimming, XJOBADD, canceling a waiting job by its key, and XINFO CONFIG. */
    ADD,
    /** {@link #READ}, and what a worker in a group needs. */
    CONSUME,
    /** Removing messages: XTRIM, XDEL and XDELEX, with {@link #ADD} a trimming XADD, and with {@link #CONSUME} XACKDEL. */
    TRIM,
    /** Every command. */
    MANAGE;

    public boolean implies(final StreamRight needed) {
        return this == needed || this == MANAGE || (this == CONSUME && needed == READ);
    }

    /** Its name in the users file. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
