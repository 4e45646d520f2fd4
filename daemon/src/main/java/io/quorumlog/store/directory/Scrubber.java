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
 * Verifies, while the node runs, the closed files that its start did not read: once, every byte, like a start that
 * reads everything. A thread of its own reads a little and then rests three times as long. So it takes at most a
 * quarter of a processor, and of the disk. Damaged entries are never served meanwhile, because every read compares the
 * checksum.
 *
 * <p>Files that are deleted meanwhile are none of its business. It goes on with the oldest one that is left, which says
 * what was before it.
 */
public final class Scrubber implements AutoCloseable {
    /** Bytes read between two rests, which takes some 0.5 ms. */
    private static final int PORTION_BYTES = StoreLayout.MIB;

    private static final int RESTS = 3;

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

    /**
     * Is told how the scrub ended: once, on the scrub's thread. A scrub that is closed before its end tells nothing.
     */
    public interface Listener {
        /** All of the files are as they were written. */
        void onSound(int files, long bytes, long elapsedNs);

        /**
         * A file is damaged.
         *
         * @param canBeMadeGood whether a start that reads everything gets the damaged entries from the leader; else it
         *     refuses the log
         */
        void onDamage(DamagedLogException damage, boolean canBeMadeGood);

        /** The files can't be read, or not now. */
        void onGivenUp(String why);
    }

    /** Makes a scrub of the files that the start of {@code opened} has not read, if there are any. */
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
     * @param oldestFile tells which file is the oldest that is not to be deleted
     * @param lastFile the last one to verify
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

    /** Begins, if there is anything to verify. */
    public void start() {
        if (lastFile >= oldestFile.getAsInt()) {
            thread.start();
        }
    }

    /** Ends the scrub where it is. Waits for its thread, but not for long if the disk hangs. */
    @Override
    public void close() {
        isStopping = true;
        LockSupport.unpark(thread);
        try {
            thread.join(closeLimitMs);
        } catch (final InterruptedException nobodyInterrupts) {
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
            listener.onDamage(e, LogDirectory.canBeMadeGood(e, identity, Origin.ITS_OWN));
            return;
        } catch (final StorageException e) {
            listener.onGivenUp(e.getMessage());
            return;
        } catch (final OutOfMemoryError e) {
            listener.onGivenUp("there is not the memory for it now");
            return;
        }
        listener.onSound(verified, bytes, System.nanoTime() - startedNs);
    }

    /** Returns how many files it has read. */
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
            rest();
        }
        if (isStopping) {
            throw new StoppedException();
        }
    }

    private void rest() {
        final long now = System.nanoTime();
        final long until = now + RESTS * (now - workedFromNs);
        for (long left = until - now; left > 0 && !isStopping; left = until - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        workedFromNs = System.nanoTime();
    }

    /** Ends the scrub when the node stops. */
    private static final class StoppedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        StoppedException() {
            super(null, null, false, false);
        }
    }

    /** The files, read at a measured pace. */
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
