package io.quorumlog.writer;

/**
 * A writer, as WRITER and WRITERS report it.
 *
 * @param name empty if it has none
 * @param lastSeq the highest sequence number that is used or given up
 * @param lastIndex index of its last entry; 0 if it has none
 * @param instance hash of the token with which it was registered; 0 if there was none
 */
public record WriterInfo(long id, String name, long lastSeq, long lastIndex, long instance) {
    public boolean isNamed() {
        return !name.isEmpty();
    }
}
