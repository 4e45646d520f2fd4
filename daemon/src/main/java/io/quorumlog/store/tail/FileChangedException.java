package io.quorumlog.store.tail;

/** Signals that the node has deleted, replaced or cut a file, so the reader must find its position again. */
final class FileChangedException extends Exception {
    private static final long serialVersionUID = 1L;

    FileChangedException() {
        super(null, null, false, false);
    }
}
