package io.quorumlog.client;

import static java.lang.System.Logger.Level.WARNING;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Saves the snapshots for which this replica was chosen. A failure is logged, and publishes nothing. Thread-safe. */
@NullMarked
final class SnapshotSaver {
    /** A trial holds the state in the heap a second time. */
    private static final long MAX_TRIAL_BYTES = 64 << 20;

    private final String stream;
    private final SnapshotStore snapshots;
    private final Supplier<? extends StateMachine> factory;
    private int uploads;
    private boolean hasOffer;
    private boolean isClosing;

    SnapshotSaver(final String stream, final SnapshotStore snapshots, final Supplier<? extends StateMachine> factory) {
        this.stream = stream;
        this.snapshots = snapshots;
        this.factory = factory;
    }

    /** Writes the state to a temporary file, and uploads that in another thread, so that commands need not wait for the upload. */
    void save(final MachineState<?> state) {
        final StreamId mark = state.mark();
        final StreamId start = state.start;
        FileChannel opened = null;
        countUploads(1);
        try {
            final FileChannel file = openTemporaryFile();
            opened = file;
            state.save(Channels.newOutputStream(file));
            new LibraryThread("quorumlog-snapshot-" + stream, () -> upload(file, mark, start)).start();
        } catch (Throwable e) {
            logFailure(mark, e);
            end(opened);
        }
    }

    /** On Unix, the file loses its name at once, so even a crash leaves nothing behind. */
    private static FileChannel openTemporaryFile() throws IOException {
        return FileChannel.open(
                Files.createTempFile("quorumlog-", ".snapshot"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    private void upload(final FileChannel file, final StreamId mark, final StreamId start) {
        try {
            if (file.size() <= MAX_TRIAL_BYTES) {
                new MachineState<>(factory.get(), start).restore(fromStart(file), mark);
            }
            snapshots.publish(fromStart(file), mark, start);
            snapshots.trim();
        } catch (Throwable e) {
            logFailure(mark, e);
        } finally {
            end(file);
        }
    }

    private static InputStream fromStart(final FileChannel file) throws IOException {
        return Channels.newInputStream(file.position(0));
    }

    private void logFailure(final StreamId mark, final Throwable cause) {
        Failures.log("the snapshot " + mark + " has failed, so " + stream + " is not trimmed", cause);
    }

    private void end(final @Nullable FileChannel file) {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            StreamLink.LOG.log(WARNING, "can't delete a temporary snapshot of " + stream, e);
        } finally {
            countUploads(-1);
        }
    }

    private synchronized void countUploads(final int change) {
        uploads += change;
        notifyAll();
    }

    synchronized boolean isBusy() {
        return uploads > 0;
    }

    /** Returns whether the replica may add a mark. If so, {@link #endOffer} follows once that mark is applied or refused. */
    synchronized boolean beginOffer() {
        hasOffer |= !isClosing;
        return !isClosing;
    }

    synchronized void endOffer() {
        hasOffer = false;
        notifyAll();
    }

    /** Waits for the snapshot that this replica has offered, until the deadline. Short-lived processes would otherwise never trim the log. */
    synchronized void close(final long endNs) {
        isClosing = true;
        try {
            while ((hasOffer || uploads > 0) && endNs - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, endNs - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
