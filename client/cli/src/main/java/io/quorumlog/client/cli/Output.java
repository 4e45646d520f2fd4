package io.quorumlog.client.cli;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.io.SyncFailedException;
import java.nio.charset.StandardCharsets;

/** Standard output: bytes, buffered, and a failure to write is never overlooked. */
final class Output {
    /** Nothing can be written any more: the program ends. */
    static final class ClosedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** Whether the reader of the output has gone. That is a reason to stop, and no error. */
        private final boolean readerGone;

        ClosedException(IOException cause) {
            super(cause.getMessage(), cause);
            this.readerGone = String.valueOf(cause.getMessage()).contains("Broken pipe");
        }

        ClosedException() {
            super("the reader closed the pipe");
            this.readerGone = true;
        }

        boolean isReaderGone() {
            return readerGone;
        }
    }

    private static final int BUFFER_BYTES = 64 * 1024;

    private final OutputStream out;

    Output(OutputStream out) {
        this.out = new BufferedOutputStream(out, BUFFER_BYTES);
    }

    Output text(String text) {
        return bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    Output bytes(byte[] bytes) {
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw new ClosedException(e);
        }
        return this;
    }

    void line(String text) {
        text(text).endLine();
    }

    /** LF, whatever the platform. */
    void endLine() {
        try {
            out.write('\n');
        } catch (IOException e) {
            throw new ClosedException(e);
        }
    }

    /** Has the disk hold what was flushed, if standard output is a file. */
    void force() {
        try {
            FileDescriptor.out.sync();
        } catch (SyncFailedException e) {
            // it is a pipe or a terminal
        }
    }

    void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw new ClosedException(e);
        }
    }
}
