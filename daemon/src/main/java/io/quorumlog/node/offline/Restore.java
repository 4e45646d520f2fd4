package io.quorumlog.node.offline;

import static io.quorumlog.node.offline.OfflineTask.line;

import io.quorumlog.backup.Chain;
import io.quorumlog.backup.ChainReader;
import io.quorumlog.backup.Chains;
import io.quorumlog.backup.FileErrors;
import io.quorumlog.backup.ScannedChain;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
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
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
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
            final Chain chain = chooseChain(report);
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
    private Chain chooseChain(final Writer report) throws IOException {
        final Chains chains = new Chains(Chain.require(backup));
        final List<String> ranges = new ArrayList<>();
        try {
            for (final String reason : chains.requireNewest()) {
                line(report, "ignored", "an older backup: " + reason);
            }
        } catch (IOException e) {
            throw withOlder(FileErrors.describe(e), chains, 0, e);
        }
        for (int i = 0; i < chains.newestFirst.size(); i++) {
            final ScannedChain scanned = chains.newestFirst.get(i);
            final Chain chain = scanned.chain();
            final RestoreRange first;
            try {
                first = RestoreRange.of(chain);
            } catch (IOException e) {
                throw withOlder(FileErrors.describe(e), chains, i + 1, e);
            }
            if (first.index < beforeIndex
                    && first.timestampMs < beforeMs
                    && (beforeIndex == END || beforeIndex <= chain.completeIndex() + 1)
                    && (beforeMs == END || beforeMs <= chain.completeMs())) {
                scanned.checkFiles(beforeMs == END ? beforeIndex - 1 : 0);
                if (beforeIndex == END && beforeMs == END) {
                    reportOmissions(scanned, report);
                }
                return chain;
            }
            ranges.add(0, first.describe(chain));
        }
        throw new IOException(backup + " does not have that point; it allows " + String.join("; ", ranges));
    }

    private static IOException withOlder(
            final String reason, final Chains chains, final int older, final IOException cause) {
        return new IOException(
                reason
                        + (older < chains.newestFirst.size()
                                ? "; to restore an older backup, name its directory, such as "
                                        + chains.newestFirst.get(older).chain().directory()
                                : ""),
                cause);
    }

    private void reportOmissions(final ScannedChain chosen, final Writer report) throws IOException {
        for (final String note : chosen.notes()) {
            line(report, "beware", note);
        }
        try (DirectoryStream<Path> others = Files.newDirectoryStream(backup, "{interrupted-*,unfinished}")) {
            for (final Path other : others) {
                line(report, "left out", other + ", a full backup that did not finish; it may have newer entries");
            }
        }
    }

    private void replay(final Chain chain, final MembersEntry members, final Writer report) throws IOException {
        final NodeIdentity identity = new NodeIdentity(nodeId, Membership.of(nodeId));
        try (OpenedLog opened =
                        LogDirectory.open(dataDir, identity, LogRecord.HEADER_LENGTH + LogRecord.MAX_PAYLOAD_BYTES);
                RestoredLog restored = new RestoredLog(opened, identity)) {
            ChainReader.read(chain, beforeIndex - 1, "restoring", batch -> {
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
            restored.replay.finish(nodeId, members, clearsExpiry, report);
            restored.finish();
            if (restored.replay.largestPayload() > PeerLimits.MAX_BATCH_BYTES) {
                line(
                        report,
                        "beware",
                        "the largest entry has " + restored.replay.largestPayload()
                                + " bytes, so keep the original max-entry-bytes");
            }
        }
    }
}
