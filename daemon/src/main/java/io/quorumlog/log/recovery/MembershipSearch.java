package io.quorumlog.log.recovery;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.StoredFiles.Found;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.FileStateRecord;

/** Finds the newest membership in a damaged log. Recovery stops at the damage, but members may have changed after it. */
public final class MembershipSearch {
    private final StoredFiles files;
    private final StoredRecord stored;
    private Membership newest;

    private MembershipSearch(final StoredFiles files) {
        this.files = files;
        stored = new StoredRecord(files);
    }

    /** Returns the newest readable membership, or null if there is none. */
    public static Membership newestIn(final StoredFiles files) {
        final MembershipSearch search = new MembershipSearch(files);
        final int[] numbers = files.numbers();
        for (int i = numbers.length - 1; i >= 0 && search.newest == null; i--) {
            search.scan(numbers[i]);
        }
        return search.newest;
    }

    private void scan(final int file) {
        try (StoredFiles.Scan scan = files.scan(file)) {
            Found next = scan.next();
            while (next != Found.END) {
                final boolean isIntact = next == Found.RECORD && stored.isIntact(scan.record());
                if (isIntact) {
                    onRecord(stored.record());
                }
                next = isIntact ? scan.next() : scan.resync(scan.offset());
            }
        } catch (final StorageException unreadable) {
            // The caller reports the damage.
        }
    }

    private void onRecord(final LogRecord record) {
        if (record.kind() == RecordKind.MEMBERS) {
            final MembersEntry entry =
                    MembersEntry.decode(record.buffer(), LogRecord.HEADER_LENGTH, record.payloadLength());
            newest = entry == null ? newest : Membership.of(entry, record.index());
        } else if (record.kind() == RecordKind.CLUSTER) {
            final ClusterIdentity cluster =
                    ClusterIdentity.decode(record.buffer(), LogRecord.HEADER_LENGTH, record.payloadLength());
            newest = cluster == null ? newest : cluster.membership();
        } else if (record.kind() == RecordKind.FILE_STATE && newest == null) {
            // The snapshot precedes all entries of its file, wherever it is in that file.
            final FileStateRecord snapshot = new FileStateRecord().wrap(record.buffer());
            if (snapshot.isWellFormed()) {
                final Membership changed = snapshot.membership();
                newest = changed != null ? changed : snapshot.cluster().membership();
            }
        }
    }
}
