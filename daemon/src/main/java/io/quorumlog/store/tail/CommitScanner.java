package io.quorumlog.store.tail;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.state.ClusterIdentity;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads ahead to learn which indexes are committed, and in which term. In Raft, index and term identify an entry, so
 * no payload has to be kept, however long the uncommitted part of the log is.
 */
final class CommitScanner implements AutoCloseable {
    private final RecordCursor cursor;
    private final int firstFile;
    private final Consumer<String> onCluster;
    private final long passedIndex;
    private final long passedTerm;

    /** The first index of each term, for the entries that are not delivered yet. */
    private final TreeMap<Long, Long> terms = new TreeMap<>();

    private long lastIndex;
    private long lastTerm;
    private long commitIndex;
    private @Nullable String uncommittedCluster;
    private long clusterIndex;

    /**
     * @param onCluster is told each committed cluster ID in the files
     * @param passedIndex the last committed entry that the tailer has read, or 0
     */
    CommitScanner(final LogFile first, final Consumer<String> onCluster, final long passedIndex, final long passedTerm)
            throws FileChangedException {
        this.passedIndex = passedIndex;
        this.passedTerm = passedTerm;
        this.onCluster = onCluster;
        firstFile = first.number();
        lastIndex = first.header().prevIndex();
        lastTerm = first.header().prevTerm();
        terms.put(lastIndex, lastTerm);
        cursor = new RecordCursor(first);
    }

    /** Reads until the index is known to be committed, or there are no more records. */
    boolean isCommitted(final long index) throws FileChangedException {
        while (commitIndex < index) {
            final LogRecord record = cursor.next();
            if (record == null) {
                return false;
            }
            if (RecordKind.isEntry(record.kind())) {
                onEntry(record);
            } else if (record.kind() == RecordKind.HARD_STATE) {
                onWatermark(record.index());
            } else if (record.kind() == RecordKind.FILE_HEADER) {
                onHeader(cursor.file());
            }
            forgetBefore(index);
        }
        return true;
    }

    /** The term of the entry for which {@link #isCommitted} last returned true. */
    long termAt(final long index) {
        final Map.Entry<Long, Long> run = terms.floorEntry(index);
        return run == null ? 0 : run.getValue();
    }

    private void forgetBefore(final long index) {
        while (terms.size() > 1 && terms.higherKey(terms.firstKey()) <= Math.min(index, commitIndex)) {
            terms.pollFirstEntry();
        }
    }

    private void onEntry(final LogRecord record) throws FileChangedException {
        final long index = record.index();
        if (index > lastIndex + 1 || index <= commitIndex) {
            throw cursor.file().damaged("entry " + index + " leaves a gap or supersedes a committed entry");
        }
        if (index <= lastIndex || record.term() != lastTerm) {
            terms.tailMap(index).clear();
            terms.put(index, record.term());
        }
        lastIndex = index;
        lastTerm = record.term();
        if (index <= clusterIndex) {
            uncommittedCluster = null;
        }
        if (record.kind() == RecordKind.CLUSTER) {
            final ClusterIdentity cluster =
                    ClusterIdentity.decode(record.buffer(), LogRecord.HEADER_LENGTH, record.payloadLength());
            uncommittedCluster = cluster == null ? null : ClusterIdentity.idText(cluster.high(), cluster.low());
            clusterIndex = index;
        }
    }

    private void onHeader(final LogFile file) throws FileChangedException {
        final FileHeaderRecord header = file.header();
        if (header.resetsLog() && file.number() != firstFile) {
            // This file's watermark says nothing about the entries read so far.
            throw new FileChangedException();
        }
        if (header.prevIndex() != lastIndex || header.prevTerm() != lastTerm) {
            throw file.damaged("it does not continue after entry " + lastIndex);
        }
        if ((header.clusterIdHigh() | header.clusterIdLow()) != 0) {
            onCluster.accept(ClusterIdentity.idText(header.clusterIdHigh(), header.clusterIdLow()));
        }
        onWatermark(header.commitIndex());
    }

    private void onWatermark(final long watermark) throws FileChangedException {
        if (watermark > lastIndex) {
            throw cursor.file().damaged("commit index " + watermark + " is beyond the last entry");
        }
        if (uncommittedCluster != null && watermark >= clusterIndex) {
            onCluster.accept(uncommittedCluster);
            uncommittedCluster = null;
        }
        // Terms never decrease along a log, and --survivor continues in a much higher one.
        if (commitIndex < passedIndex && termAt(Math.min(watermark, passedIndex)) > passedTerm) {
            throw new TailException("data directory " + cursor.file().directory() + " no longer holds entry "
                    + passedIndex + ", which was already read: the cluster was recreated with --survivor or restored"
                    + " from a backup, and uses that index again");
        }
        commitIndex = Math.max(commitIndex, watermark);
    }

    @Override
    public void close() {
        cursor.close();
    }
}
