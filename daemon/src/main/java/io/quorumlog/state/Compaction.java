package io.quorumlog.state;

import java.util.Locale;

/** When a leader trims the log by itself, to reclaim the space of deleted messages and old table changes. */
public enum Compaction {
    OFF(0),
    /** Once a voter's disk runs low. */
    AUTO(1),
    ON(2);

    private final byte code;

    Compaction(final int code) {
        this.code = (byte) code;
    }

    /** As it is stored. */
    public byte code() {
        return code;
    }

    static Compaction of(final byte code) {
        return code == AUTO.code ? AUTO : code == ON.code ? ON : OFF;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
