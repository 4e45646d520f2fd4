package io.quorumlog.client.web;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * An answer's body, for a reader who may cease to read without hanging up: a sleeping laptop, a frozen tab. The server's
 * thread would wait for him for ever. So it is interrupted when nothing has moved for a minute, which closes the
 * connection.
 */
final class PatientOutput extends OutputStream {
    private static final int PIECE_BYTES = 64 * 1024;
    private static final long IDLE = Long.MIN_VALUE;

    /** All that are open; a thread of the console looks after them. */
    static final class Guard {
        private final Set<PatientOutput> open = ConcurrentHashMap.newKeySet();
        private final long patienceNs;

        Guard(long patienceMs) {
            this.patienceNs = TimeUnit.MILLISECONDS.toNanos(patienceMs);
        }

        /** Gives up those whose readers have not read for too long. */
        void look() {
            open.forEach(output -> output.giveUpAfter(patienceNs));
        }
    }

    private final OutputStream out;
    private final Guard guard;
    private final Thread writer = Thread.currentThread();
    private long beganNs = IDLE; // of the piece that is being written

    /** To be closed by the thread that makes and uses it. */
    PatientOutput(OutputStream out, Guard guard) {
        this.out = out;
        this.guard = guard;
        guard.open.add(this);
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; done += PIECE_BYTES) {
            begin();
            try {
                out.write(bytes, offset + done, Math.min(PIECE_BYTES, length - done));
            } finally {
                end();
            }
        }
    }

    @Override
    public void flush() throws IOException {
        begin();
        try {
            out.flush();
        } finally {
            end();
        }
    }

    @Override
    public void close() throws IOException {
        leaveGuard();
        out.close();
    }

    /** Nothing more is written, or the writer has given up. */
    void leaveGuard() {
        guard.open.remove(this);
    }

    private synchronized void begin() {
        beganNs = System.nanoTime();
    }

    private synchronized void end() {
        beganNs = IDLE;
    }

    /** Under the same lock as {@link #end}, so that the thread is not interrupted in what it does next. */
    private synchronized void giveUpAfter(long ns) {
        if (beganNs != IDLE && System.nanoTime() - beganNs > ns) {
            writer.interrupt();
        }
    }
}
