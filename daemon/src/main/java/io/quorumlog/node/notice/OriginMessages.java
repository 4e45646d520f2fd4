package io.quorumlog.node.notice;

import io.quorumlog.store.directory.OpenedLog;

/** Why a start believes a data directory of which it can't know that it is no copy. */
public final class OriginMessages {
    private OriginMessages() {}

    /**
     * @param members of the cluster
     * @return one line; null if there is nothing to say, or {@link BlankStateLogger} says it
     */
    public static String of(final OpenedLog opened, final int members) {
        if (opened.recovered().isEmpty()) {
            return null;
        }
        return switch (opened.origin()) {
            case ITS_OWN -> null;
            case COPY, MIXED ->
                members > 1 ? null : "data-dir is a copy; it is believed, for a cluster of one has no other member";
            case NOT_NOTED ->
                "data-dir had no file BIRTH, by which a copy is known: it is believed, and has that file from now on";
            case BIRTH_UNKNOWN ->
                "neither the file system nor Java tells when files were born, by which a copy of data-dir is known:"
                        + " it is believed";
        };
    }
}
