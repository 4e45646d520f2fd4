package io.quorumlog.node.offline;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OfflineDirectory;
import io.quorumlog.store.directory.OpenedLog;
import io.quorumlog.store.directory.RemovedMarker;
import io.quorumlog.store.os.NativeLibrary;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;

/**
 * Marks a copied data directory as the member's own, on the operator's assurance that no newer state exists. If an
 * earlier startup recorded the member as blank because of the copy, this task clears that flag in the log.
 */
public record TrustCopy(Path dataDir) implements OfflineTask {
    private static final int SMALLEST_RECORD_BYTES = new PeerLimits(1).maxRecordBytes();

    @Override
    public void run(final Writer output) throws IOException {
        RemovedMarker.check(dataDir);
        final NodeIdentity copied = copiedMember();
        OfflineTask.line(output, "data-dir", dataDir.toString());
        if (copied == null) {
            OfflineTask.line(output, "unchanged", "the directory is not detected as a copy, so it is already trusted");
            return;
        }
        NativeLibrary.extractTo(dataDir);
        try (OpenedLog opened = LogDirectory.open(dataDir, copied, SMALLEST_RECORD_BYTES)) {
            final ReplicaLog log = new ReplicaLog(opened.stream(), opened.recovered(), copied);
            log.persistHardState(log.term(), log.votedFor(), false);
            opened.finishStart();
            OfflineTask.line(output, "node", Integer.toString(copied.nodeId()));
            OfflineTask.line(output, "entries", "up to " + log.lastIndex());
            if (opened.isStartAssumed() && log.nextFirstIndex() <= log.baseIndex()) {
                OfflineTask.describeAssumedStart(output, log.baseIndex() + 1);
            }
            if (log.membership() != null && log.membership().isChanged()) {
                OfflineTask.line(
                        output,
                        "beware",
                        "if the members are no longer " + MembersText.of(log.membership()) + ", a second cluster can"
                                + " form; if this is an older backup, run " + OfflineFlags.SURVIVOR
                                + " before you start the node");
            }
        }
        OfflineTask.line(
                output,
                "trusted",
                "after its next start, this member uses this log to vote, lead and count" + " toward a majority");
        OfflineTask.line(output, "beware", "entries that only other members have, or had, may be lost as a result");
    }

    /** Returns the member whose directory was copied, or null if the directory is not a copy. */
    private NodeIdentity copiedMember() {
        try (OfflineDirectory directory = OfflineDirectory.open(dataDir)) {
            final LogSurvey survey = directory.survey(false);
            final Path repair = directory.pendingRepair();
            if (survey.damage() instanceof DamagedLogException) {
                throw new StorageException(
                        OfflineTask.damage(survey, repair).getMessage()
                                + "; the directory can't be trusted until the node has been started and has set"
                                + " the damaged data aside",
                        survey.damage());
            }
            if (survey.damage() != null) {
                throw survey.damage();
            }
            if (survey.isEmpty()) {
                throw new StorageException("data directory " + dataDir + ": contains no log to trust");
            }
            if (repair != null || survey.hasLostEntries()) {
                throw new StorageException("data directory " + dataDir
                        + ": lost entries to damage, so it can't be trusted; only a leader can replace them");
            }
            if (survey.isBlank() && !survey.isCopy()) {
                throw new StorageException("data directory " + dataDir
                        + ": no leader had ever brought this member up to date, so it can't be trusted");
            }
            final String missing = StreamSurvey.missing(survey);
            if (missing != null) {
                throw OfflineTask.incomplete(missing);
            }
            return survey.isCopy() || directory.isCopy(survey)
                    ? survey.identity().asJoining()
                    : null;
        }
    }
}
