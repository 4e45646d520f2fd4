package io.quorumlog.client.cli.text;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.io.SyncFailedException;
import java.nio.charset.StandardCharsets;

/** Standard output: bytes, buffered, and a failure to write is never overlooked. */
public final class Output {
    /** Nothing can be written any more: the program ends. */
    public static final class ClosedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** Whether the reader of the output has gone. That is a reason to stop, and no error. */
        private final boolean readerGone;

        public ClosedException(IOException cause) {
            super(cause.getMessage(), cause);
            this.readerGone = String.valueOf(cause.getMessage()).contains("Broken pipe");
        }

        public ClosedException() {
            super("the reader closed the pipe");
            this.readerGone = true;
        }

        public boolean isReaderGone() {
            return readerGone;
        }
    }

    private static final int BUFFER_BYTES = 64 * 1024;

    private final OutputStream out;

    public Output(OutputStream out) {
        this.out = new BufferedOutputStream(out, BUFFER_BYTES);
    }

    public Output text(String text) {
        return bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    public Output bytes(byte[] bytes) {
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw new ClosedException(e);
        }
        return this;
    }

    public void line(String text) {
        text(text).endLine();
    }

    /** LF, whatever the platform. */
    public void endLine() {
        try {
            out.write('\n');
        } catch (IOException e) {
            throw new ClosedException(e);
        }
    }

    /** Has the disk hold what was flushed, if standard output is a file. */
    public void force() {
        try {
            FileDescriptor.out.sync();
        } catch (SyncFailedException e) {
            // it is a pipe or a terminal
        }
    }

    public void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw new ClosedException(e);
        }
    }
}
