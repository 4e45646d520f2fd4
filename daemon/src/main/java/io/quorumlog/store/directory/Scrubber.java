package io.quorumlog.store.directory;

import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.store.StoreLayout;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;

/**
 * Verifies in the background the closed files that startup did not read. It checks every byte once, like a startup that
 * reads the whole log. Its thread reads a small portion and then pauses three times as long, so it uses at most a
 * quarter of a CPU and of the disk's time. Damaged entries are never served in the meantime, because every read
 * verifies the checksum.
 *
 * <p>Files that are deleted during the scrub are skipped. The scrub continues with the oldest remaining file, which
 * records the state that precedes it.
 */
public final class Scrubber implements AutoCloseable {
    /** Bytes read between two pauses, which takes about 0.5 ms. */
    private static final int PORTION_BYTES = StoreLayout.MIB;

    private static final int PAUSE_FACTOR = 3;

    private static final long CLOSE_LIMIT_MS = 1_000;

    private final StoredFiles files;
    private final IntSupplier oldestFile;
    private final int lastFile;
    private final NodeIdentity identity;
    private final Listener listener;
    private final long closeLimitMs;
    private final Thread thread = new Thread(this::run, "scrub");

    private volatile boolean isStopping;

    private int firstFile; // scrub thread only, like the fields below
    private int fileBeingRead;
    private long bytes;
    private long portionBytes;
    private long workedFromNs;

    /** Receives the result once, on the scrubber's thread. A scrub that is closed early reports nothing. */
    public interface Listener {
        /** All files are intact. */
        void onVerified(int files, long bytes, long elapsedNs);

        /**
         * A file is damaged.
         *
         * @param isRepairable true if a startup that reads the whole log will fetch the damaged entries from the
         *     leader, false if it will reject the log
         */
        void onDamage(DamagedLogException damage, boolean isRepairable);

        /** The files cannot be read, at least for now. */
        void onAborted(String why);
    }

    /**
     * Creates a scrubber for the files, if any, that were not read when the log was opened.
     *
     * @param identity the member and the log's newest membership
     */
    public Scrubber(final OpenedLog opened, final NodeIdentity identity, final Listener listener) {
        this(
                new ChronicleFiles(opened.directory()),
                opened.records().space()::oldestFile,
                opened.recovered().oldestFile() + opened.recovered().report().unread() - 1,
                identity,
                listener,
                CLOSE_LIMIT_MS);
    }

    /**
     * @param oldestFile supplies the number of the oldest retained file
     * @param lastFile the last file to verify
     */
    Scrubber(
            final StoredFiles files,
            final IntSupplier oldestFile,
            final int lastFile,
            final NodeIdentity identity,
            final Listener listener,
            final long closeLimitMs) {
        this.files = files;
        this.oldestFile = oldestFile;
        this.lastFile = lastFile;
        this.identity = identity;
        this.listener = listener;
        this.closeLimitMs = closeLimitMs;
        thread.setDaemon(true);
    }

    /** Starts the scrub if there is anything to verify. */
    public void start() {
        if (lastFile >= oldestFile.getAsInt()) {
            thread.start();
        }
    }

    /** Aborts the scrub. Waits for its thread for a limited time, because the disk may hang. */
    @Override
    public void close() {
        isStopping = true;
        LockSupport.unpark(thread);
        try {
            thread.join(closeLimitMs);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Verifies the files on the calling thread. */
    void run() {
        final long startedNs = System.nanoTime();
        workedFromNs = startedNs;
        final int verified;
        try {
            verified = verify();
        } catch (final StoppedException e) {
            return;
        } catch (final DamagedLogException e) {
            listener.onDamage(e, LogDirectory.isRepairable(e, identity, Origin.ORIGINAL));
            return;
        } catch (final StorageException e) {
            listener.onAborted(e.getMessage());
            return;
        } catch (final OutOfMemoryError e) {
            listener.onAborted("not enough memory is available");
            return;
        }
        listener.onVerified(verified, bytes, System.nanoTime() - startedNs);
    }

    /** Returns the number of files read. */
    private int verify() {
        final PacedFiles paced = new PacedFiles();
        int verified = 0;
        firstFile = oldestFile.getAsInt();
        while (true) {
            try {
                final int count = paced.numbers().length;
                Recovery.verify(paced, count, identity);
                return verified + count;
            } catch (final StorageException e) {
                final int oldest = oldestFile.getAsInt();
                if (oldest <= fileBeingRead) {
                    throw e;
                }
                verified += Math.max(0, fileBeingRead - firstFile);
                firstFile = oldest;
            }
        }
    }

    private void onRead(final int length) {
        bytes += length;
        portionBytes += length;
        if (portionBytes >= PORTION_BYTES) {
            portionBytes = 0;
            pause();
        }
        if (isStopping) {
            throw new StoppedException();
        }
    }

    private void pause() {
        final long now = System.nanoTime();
        final long until = now + PAUSE_FACTOR * (now - workedFromNs);
        for (long left = until - now; left > 0 && !isStopping; left = until - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        workedFromNs = System.nanoTime();
    }

    /** Aborts the scrub when the node stops. */
    private static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StoppedException() {
            super(null, null, false, false);
        }
    }

    /** A throttled view of the files to verify. */
    private final class PacedFiles implements StoredFiles {
        @Override
        public int[] numbers() {
            return IntStream.of(files.numbers())
                    .filter(file -> file >= firstFile && file <= lastFile)
                    .toArray();
        }

        @Override
        public String name(final int file) {
            return files.name(file);
        }

        @Override
        public boolean isForeign(final int file) {
            return files.isForeign(file);
        }

        @Override
        public long flushedBefore() {
            return files.flushedBefore();
        }

        @Override
        public Scan scan(final int file) {
            fileBeingRead = file;
            return new PacedScan(files.scan(file));
        }

        @Override
        public Scan scan(final int file, final long offset) {
            return new PacedScan(files.scan(file, offset));
        }
    }

    private final class PacedScan implements StoredFiles.Scan {
        private final StoredFiles.Scan scan;

        PacedScan(final StoredFiles.Scan scan) {
            this.scan = scan;
        }

        @Override
        public StoredFiles.Found next() {
            final StoredFiles.Found found = scan.next();
            if (found == StoredFiles.Found.RECORD) {
                onRead(scan.record().capacity());
            }
            return found;
        }

        @Override
        public StoredFiles.Found resync(final long offset) {
            return scan.resync(offset);
        }

        @Override
        public long offset() {
            return scan.offset();
        }

        @Override
        public DirectBuffer record() {
            return scan.record();
        }

        @Override
        public void close() {
            scan.close();
        }
    }
}
