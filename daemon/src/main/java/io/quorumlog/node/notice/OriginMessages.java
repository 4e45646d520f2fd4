package io.quorumlog.node.notice;

import io.quorumlog.store.directory.OpenedLog;

/** Explains why startup trusts a data directory that is, or might be, a copy. */
public final class OriginMessages {
    private OriginMessages() {}

    /**
     * @param isCopyTrusted whether a copy of this member is trusted
     * @return one line, or null if there is nothing to report or {@link BlankStateLogger} reports it
     */
    public static String of(final OpenedLog opened, final boolean isCopyTrusted) {
        if (opened.recovered().isEmpty()) {
            return null;
        }
        return switch (opened.origin()) {
            case ORIGINAL -> null;
            case COPY, MIXED ->
                isCopyTrusted ? "data-dir is a copy; it is trusted because this is a single-node cluster" : null;
            case NO_BIRTH_FILE ->
                "data-dir had no BIRTH file, which is used to detect copies: the data is trusted, and the file"
                        + " has been created";
            case CREATION_TIME_UNKNOWN ->
                "neither the file system nor Java reports file creation times, or this user can't set file times, so a copy of data-dir can't be"
                        + " detected: the data is trusted";
        };
    }
}
