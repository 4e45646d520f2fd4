package io.quorumlog.store.directory;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.ChronicleRecordStream;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Stores records in their file in page-cache mode. The flush thread cannot do that, because appends would wait for
 * its background flushes. The thread exits after a failure.
 */
@NullMarked
final class AppendThread {
    /** Told on the append thread that records are in the page cache. */
    interface Listener {
        void onStored(long recordSeq, long bytes);
    }

    private final ChronicleRecordStream stream;
    private final Listener listener;
    private final Consumer<StorageException> onFailure;
    private final Thread thread = new Thread(this::run, "append");

    private volatile long requestedSeq;
    private volatile boolean isStopping;

    AppendThread(
            final ChronicleRecordStream stream, final Listener listener, final Consumer<StorageException> onFailure) {
        this.stream = stream;
        this.listener = listener;
        this.onFailure = onFailure;
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    /** Requests that all records up to a sequence number are stored. Event-loop thread only. */
    void request(final long recordSeq) {
        if (recordSeq > requestedSeq) {
            requestedSeq = recordSeq;
            LockSupport.unpark(thread);
        }
    }

    /** Makes the thread exit soon. The final flush stores the remaining records. */
    void stop() {
        isStopping = true;
        LockSupport.unpark(thread);
    }

    private void run() {
        try {
            storeUntilStopped();
        } catch (final StorageException e) {
            fail(e);
        } catch (final Throwable t) {
            fail(new StorageException("append thread: " + t, t));
        }
    }

    private void fail(final StorageException failure) {
        if (!isStopping) { // Otherwise the log may be closed, and the final flush reports any real failure.
            onFailure.accept(failure);
        }
    }

    private void storeUntilStopped() {
        long storedSeq = 0;
        while (!isStopping) {
            final long target = requestedSeq;
            if (target == storedSeq) {
                LockSupport.park(this);
                continue;
            }
            final long bytes = stream.write();
            stream.watch().check(); // otherwise records that are already lost might be acknowledged
            listener.onStored(target, bytes);
            storedSeq = target;
            stream.prepare(bytes, false);
        }
    }
}
