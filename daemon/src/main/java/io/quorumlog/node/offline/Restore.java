package io.quorumlog.node.offline;

import static io.quorumlog.node.offline.OfflineTask.line;

import io.quorumlog.backup.Chain;
import io.quorumlog.backup.ChainReader;
import io.quorumlog.backup.FileErrors;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.membership.ChangeRequest;
import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OpenedLog;
import io.quorumlog.store.directory.RestoreMarker;
import io.quorumlog.store.os.NativeLibrary;
import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Makes the first member of a new cluster from a backup. It stops before the first batch that reaches an index or a time, each of
 * which may be {@link #END}.
 */
@NullMarked
public record Restore(
        Path dataDir,
        Path backup,
        long beforeIndex,
        long beforeMs,
        boolean clearsExpiry,
        int nodeId,
        ClusterSpec cluster)
        implements OfflineTask {
    public static final long END = Long.MAX_VALUE;

    @Override
    public void run(final Writer output) throws IOException {
        final StringWriter report = new StringWriter();
        final MembersEntry members = new MembersEntry(
                0,
                cluster.membership()
                        .ids()
                        .mapToObj(id -> new MembersEntry.Member(
                                id, id != nodeId, 0, cluster.peerAddress(id), cluster.clientAddress(id)))
                        .toList(),
                List.of());
        if (members.members().size() > 1 + ChangeRequest.MAX_LEARNERS) {
            throw new ConfigException("cluster=" + cluster, "list at most three members, and add the others afterward");
        }
        if (!members.isValid()) {
            throw new ConfigException("cluster=" + cluster, "these addresses can't be stored in the log");
        }
        try {
            final Chain chain = chooseChain();
            RestoreMarker.begin(dataDir);
            NativeLibrary.extractTo(dataDir);
            replay(chain, members, report);
            RestoreMarker.end(dataDir);
        } catch (IOException e) {
            throw new StorageException("not restored: " + FileErrors.describe(e), e);
        }
        output.write(report.toString());
        line(output, "beware", "retain-ms counts from the entries' original times, so check it before the start");
        line(
                output,
                "next",
                "start all members with join=true and cluster=" + cluster
                        + ", the others with empty data directories; restart the clients once all members vote");
    }

    /** The newest one that has the point. */
    private Chain chooseChain() throws IOException {
        final List<Path> chains = Chain.require(backup);
        final List<String> ranges = new ArrayList<>();
        for (int i = chains.size() - 1; i >= 0; i--) {
            final Chain chain;
            final RestoreRange first;
            try {
                chain = Chain.read(chains.get(i));
                first = RestoreRange.of(chain);
            } catch (IOException e) {
                throw new IOException(
                        FileErrors.describe(e)
                                + (i > 0
                                        ? "; to restore an older backup, name its directory, such as "
                                                + chains.get(i - 1)
                                        : ""),
                        e);
            }
            if (first.index < beforeIndex
                    && first.timestampMs < beforeMs
                    && (beforeIndex == END || beforeIndex <= chain.completeIndex() + 1)
                    && (beforeMs == END || beforeMs <= chain.completeMs())) {
                return chain;
            }
            ranges.add(0, first.describe(chain));
        }
        throw new IOException(backup + " does not have that point; it allows " + String.join("; ", ranges));
    }

    private void replay(final Chain chain, final MembersEntry members, final Writer report) throws IOException {
        final NodeIdentity identity = new NodeIdentity(nodeId, Membership.of(nodeId));
        try (OpenedLog opened =
                        LogDirectory.open(dataDir, identity, LogRecord.HEADER_LENGTH + LogRecord.MAX_PAYLOAD_BYTES);
                RestoredLog restored = new RestoredLog(opened, identity)) {
            ChainReader.read(chain, chain.completeIndex(), "restoring", batch -> {
                final boolean isWanted = batch.lastIndex() < beforeIndex && batch.timestampMs() < beforeMs;
                if (isWanted) {
                    restored.append(batch);
                }
                return isWanted;
            });
            final ReplicaLog log = restored.log;
            line(
                    report,
                    "restored",
                    "up to entry " + log.lastIndex() + " of " + Instant.ofEpochMilli(log.lastTimestampMs()) + ", from "
                            + chain.directory());
            line(report, "new cluster", ClusterIdentity.idText(log.clusterIdHigh(), log.clusterIdLow()));
            log.persistHardState(log.term() + SurvivorBatch.TERM_JUMP, nodeId, true);
            RestoredTable.adjust(log, clearsExpiry, report);
            log.reserveBatch(SurvivorBatch.FIXED_BYTES);
            SurvivorBatch.appendLevelAndTrim(log, 0);
            final byte[] payload = members.encode();
            log.appendEntry(RecordKind.MEMBERS, log.term(), 0, new UnsafeBuffer(payload), 0, payload.length);
            restored.finish();
            if (restored.largestPayload > PeerLimits.MAX_BATCH_BYTES) {
                line(
                        report,
                        "beware",
                        "the largest entry has " + restored.largestPayload
                                + " bytes, so keep the original max-entry-bytes");
            }
        }
    }
}
