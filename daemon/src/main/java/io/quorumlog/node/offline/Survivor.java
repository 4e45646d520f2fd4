package io.quorumlog.node.offline;

import static io.quorumlog.node.offline.OfflineTask.line;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OfflineDirectory;
import io.quorumlog.store.directory.OpenedLog;
import io.quorumlog.store.directory.RemovedMarker;
import io.quorumlog.store.os.NativeLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Path;

/**
 * Makes a new cluster from one member's directory, after a majority is lost for good. Whatever keeps the member from
 * leading (the blank state, the signs of a copy, the file {@code REMOVED}) is cleared only once the
 * {@link SurvivorBatch} is on disk. After a crash at any step, the task can simply be run again.
 *
 * @param cluster the {@code cluster} setting, or null if it is not set
 * @param clusterId the operator's confirmation, or null to ask for it on {@code input}
 */
public record Survivor(Path dataDir, ClusterSpec cluster, String clusterId, InputStream input) implements OfflineTask {
    private static final int MAX_RECORD_BYTES = new PeerLimits(SurvivorBatch.MAX_BYTES).maxRecordBytes();
    private static final int MAX_ANSWER_LENGTH = 256;

    @Override
    public void run(final Writer output) throws IOException {
        final SurvivorPlan plan;
        try (OfflineDirectory directory = OfflineDirectory.open(dataDir)) {
            plan = new SurvivorPlan(dataDir, directory, cluster);
            plan.describe(output);
            confirm(plan, output);
        }
        final MembersEntry members = plan.members();
        final String newId = recreate(plan.identity().asJoining(), members);
        final MembersEntry.Member self = members.members().get(0);
        line(output, "recreated", "member " + self.id() + " is now the only member of a new cluster");
        line(output, "new cluster", newId);
        line(output, "next", "1. stop all old members and all clients");
        line(
                output,
                "next",
                "2. start this node with node-id=" + self.id() + " cluster=" + ClusterSpec.format(members)
                        + " join=true");
        line(
                output,
                "next",
                "3. start each further member with an empty data directory, a new ID and join=true, and ADD it");
        line(output, "next", "4. check the clients' saved indexes, because lost indexes are used again; restart them");
    }

    private void confirm(final SurvivorPlan plan, final Writer output) throws IOException {
        final String answer = (clusterId != null ? clusterId : ask(output)).strip();
        if (answer.isEmpty()) {
            throw new StorageException("not confirmed, so nothing was changed: type the cluster ID in a terminal, or"
                    + " give " + OfflineFlags.CLUSTER_ID + " " + plan.clusterId());
        }
        if (!plan.isConfirmedBy(answer)) {
            throw new StorageException("belongs to cluster " + plan.clusterId() + ", not to '"
                    + ConfigException.echo(answer) + "', so nothing was changed");
        }
    }

    private String ask(final Writer output) throws IOException {
        output.write("\nThis can't be undone. To continue, type the cluster ID:\n");
        output.flush();
        final StringBuilder answer = new StringBuilder();
        try {
            for (int c = input.read(); c >= 0 && c != '\n' && answer.length() < MAX_ANSWER_LENGTH; c = input.read()) {
                answer.append((char) c);
            }
        } catch (final IOException noInput) {
            return "";
        }
        return answer.toString();
    }

    /** Returns the new cluster ID. */
    private String recreate(final NodeIdentity identity, final MembersEntry members) {
        NativeLibrary.extractTo(dataDir);
        try (OpenedLog opened = LogDirectory.openCuttingDamage(dataDir, identity, MAX_RECORD_BYTES)) {
            final ReplicaLog log = new ReplicaLog(opened.stream(), opened.recovered(), identity);
            SurvivorBatch.append(log, members, System.currentTimeMillis());
            opened.flush();
            log.onFlushed(log.lastRecordSeq());
            log.onCommit(log.lastIndex()); // The only voter has it on disk.
            log.persistHardState(log.term(), log.votedFor(), false);
            opened.finishStart();
            RemovedMarker.delete(dataDir);
            return ClusterIdentity.idText(members.clusterIdHigh(), log.clusterIdLow());
        }
    }
}
