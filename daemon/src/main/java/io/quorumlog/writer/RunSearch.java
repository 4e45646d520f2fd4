package io.quorumlog.writer;

import io.quorumlog.log.DiskWait;
import io.quorumlog.log.EntryCursor;

/**
 * One connection's search for the entry of a sequence number that was used before. It follows the skip list of a
 * {@link WriterRow}, may take several iterations, and remembers the last run that it found, for a burst of repeats.
 */
public final class RunSearch {
    /** The number was given up, or passed over by a higher one. */
    public static final long SKIPPED = 0;
    /** The record of what became of the number has been deleted. */
    public static final long TRIMMED = -1;
    /** Ask again in a later iteration. */
    public static final long UNFINISHED = -2;

    /** Those of the earliest run known to start after the number. */
    private final long[] links = new long[WriterRow.LINKS];

    /** Within the batch of {@link #unreadRun}, which may take many disk reads. */
    private final EntryCursor cursor = new EntryCursor(1);

    private long unreadRun;
    private long writer;
    private long term;
    /** The number of the last search; 0 if there was none. */
    private long wanted;
    /** Whether no run starts after that number, so that there are no links to follow. */
    private boolean isFinished;

    // The latest run known to start at or before the number.
    private long firstSeq;
    private long firstIndex;
    private int length;

    long find(
            final RunReader runs,
            final DiskWait disk,
            final long newWriter,
            final WriterRow row,
            final long seq,
            final long newTerm) {
        if (newWriter != writer || newTerm != term) {
            writer = newWriter;
            term = newTerm;
            wanted = 0;
            unreadRun = 0;
            length = 0;
        }
        if (!contains(seq) && seq != wanted) {
            wanted = seq;
            length = 0;
            firstIndex = 0;
            visit(row);
            isFinished = row.runLength() == 0 || length > 0;
        }
        while (!contains(seq) && !isFinished) {
            final long link = farthestLink(runs);
            if (link == 0) {
                return links[0] == firstIndex ? SKIPPED : TRIMMED;
            }
            if (link != unreadRun) {
                unreadRun = link;
                cursor.seek(link);
            }
            if (!runs.mayRead() || !disk.run(() -> visit(runs.read(link, cursor)))) {
                return UNFINISHED;
            }
            unreadRun = 0;
        }
        return contains(seq) ? firstIndex + (seq - firstSeq) : SKIPPED;
    }

    private boolean contains(final long seq) {
        return seq >= firstSeq && seq - firstSeq < length;
    }

    private void visit(final WriterRow run) {
        if (run.runFirstSeq() <= wanted) {
            firstSeq = run.runFirstSeq();
            firstIndex = run.runFirstIndex();
            length = run.runLength();
        } else {
            for (int level = 0; level < links.length; level++) {
                links[level] = run.link(level);
            }
        }
    }

    /** The oldest linked run that is readable and not ruled out; 0 if there is none. */
    private long farthestLink(final RunReader runs) {
        for (int level = links.length - 1; level >= 0; level--) {
            if (links[level] > firstIndex && runs.has(links[level])) {
                return links[level];
            }
        }
        return 0;
    }
}
