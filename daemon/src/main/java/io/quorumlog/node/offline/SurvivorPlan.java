package io.quorumlog.node.offline;

import static io.quorumlog.node.offline.OfflineTask.line;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.log.recovery.MembershipSearch;
import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.raft.Membership;
import io.quorumlog.store.directory.OfflineDirectory;
import io.quorumlog.store.directory.RemovedMarker;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What {@link Survivor} would keep of a directory, and the membership that it would write. Changes nothing. */
final class SurvivorPlan {
    private static final int HALF_ID_DIGITS = 16;

    private final Path dataDir;
    private final LogSurvey survey;
    private final boolean isCopy;
    private final boolean hasLostEntries;
    private final long lastIndex;
    /** The newest membership in the files, even if it comes after damage. */
    private final Membership known;

    private final MembersEntry members;

    /**
     * @param setting the {@code cluster} setting, or null
     * @throws StorageException if the directory has no usable log
     * @throws ConfigException if the member's addresses are unknown
     */
    SurvivorPlan(final Path dataDir, final OfflineDirectory directory, final ClusterSpec setting) {
        this.dataDir = dataDir;
        survey = directory.survey(true);
        lastIndex = usableLastIndex(survey);
        isCopy = survey.isCopy() || directory.isCopy(survey);
        hasLostEntries = survey.hasLostEntries() || directory.pendingRepair() != null;
        known = survey.damage() == null
                ? survey.membership()
                : Objects.requireNonNullElse(MembershipSearch.newestIn(directory.files()), survey.membership());
        members = new MembersEntry(newIdHigh(), List.of(self(setting)), others(setting));
        if (!members.isValid()) {
            throw new ConfigException("cluster=" + setting, "this member's addresses can't be stored in the log");
        }
    }

    private static long usableLastIndex(final LogSurvey survey) {
        if (survey.damage() instanceof DamagedLogException damage) {
            if (!damage.hasIntactStart() || survey.newestClusterId() == null) {
                throw new StorageException(
                        damage.getMessage() + "; the start of the log is unusable, so run " + OfflineFlags.SURVIVOR
                                + " on another member's directory or on a backup, or read what is left with "
                                + OfflineFlags.DUMP,
                        damage);
            }
            return damage.lastIntactIndex();
        }
        if (survey.damage() != null) {
            throw survey.damage();
        }
        if (survey.newestClusterId() == null) {
            throw new StorageException("holds no entries of a cluster, so run " + OfflineFlags.SURVIVOR
                    + " on another member's directory or on a backup");
        }
        return survey.lastIndex();
    }

    private static long newIdHigh() {
        return new SecureRandom().longs().filter(id -> id != 0).findFirst().orElseThrow();
    }

    /** The setting wins, because the directory may have been restored on another machine. */
    private MembersEntry.Member self(final ClusterSpec setting) {
        final int id = identity().nodeId();
        if (setting != null) {
            if (setting.member(id) == null) {
                throw new ConfigException(
                        "cluster=" + setting, "must list member " + id + ", to which " + dataDir + " belongs");
            }
            return new MembersEntry.Member(id, false, 0, setting.peerAddress(id), setting.clientAddress(id));
        }
        final MembersEntry.Member logged = known.isChanged() ? known.entry().member(id) : null;
        if (logged == null) {
            throw new ConfigException(
                    "cluster is missing",
                    "the log does not hold the addresses of member " + id + ", so give --cluster " + id
                            + "=host:peerPort:clientPort or QUORUMLOG_CLUSTER");
        }
        return logged.promoted().replacing(0);
    }

    private List<Integer> others(final ClusterSpec setting) {
        final TreeSet<Integer> ids = new TreeSet<>();
        Stream.of(known, survey.membership(), identity().membership(), setting == null ? null : setting.membership())
                .filter(Objects::nonNull)
                .forEach(membership -> {
                    membership.ids().forEach(ids::add);
                    ids.addAll(membership.isChanged() ? membership.entry().removed() : List.of());
                });
        ids.remove(identity().nodeId());
        return ids.descendingSet().stream().limit(MembersEntry.MAX_REMOVED).toList();
    }

    NodeIdentity identity() {
        return survey.identity();
    }

    MembersEntry members() {
        return members;
    }

    String clusterId() {
        return survey.newestClusterId();
    }

    /** An earlier run may have replaced the upper half of the ID. Until the log grows, the same command works again. */
    boolean isConfirmedBy(final String answer) {
        final boolean isRepeat = known.isChanged()
                && known.index() == lastIndex
                && known.size() == 1
                && known.entry().clusterIdHigh() != 0;
        final int from = isRepeat ? HALF_ID_DIGITS : 0;
        return answer.length() == clusterId().length()
                && answer.substring(from).equalsIgnoreCase(clusterId().substring(from));
    }

    void describe(final Writer output) throws IOException {
        final MembersEntry.Member self = members.members().get(0);
        line(output, "data-dir", dataDir.toString());
        line(output, "node", Integer.toString(self.id()));
        line(output, "cluster", clusterId());
        line(output, "members", MembersText.of(known));
        line(output, "term", Long.toString(survey.term()));
        line(
                output,
                "last entry",
                lastIndex + "@" + survey.termAt(lastIndex) + ", appended at "
                        + Instant.ofEpochMilli(survey.lastTimestampMs()));
        line(output, "committed", "up to " + survey.commitIndex() + " at least");
        describeRisks(output, self.id());
        line(output, "only member", ClusterSpec.format(members));
        line(output, "removed IDs", MembersText.ids(members.removed()));
    }

    private void describeRisks(final Writer output, final int self) throws IOException {
        if (survey.damage() != null) {
            line(
                    output,
                    "damage",
                    survey.damage().getMessage() + "; everything after entry " + lastIndex
                            + " is moved to a subdirectory damaged-N, so read it with " + OfflineFlags.DUMP + " first");
        }
        if (RemovedMarker.exists(dataDir)) {
            line(output, "beware", "this member was removed, and has received nothing since");
        } else if (!known.isVoter(self)) {
            line(output, "beware", "this member had no vote, so it may be far behind");
        }
        if (isCopy) {
            line(output, "beware", "this is a copy, which lacks everything appended after it was made");
        } else if (hasLostEntries) {
            line(output, "beware", "this member has lost entries to damage");
        } else if (survey.isBlank()) {
            line(output, "beware", "no leader had brought this member up to date");
        }
        line(
                output,
                "may be lost",
                "all entries after " + lastIndex + ", even acknowledged ones; if several directories are left, use one"
                        + " in which nothing is missing, and among those the one whose last entry has the highest term,"
                        + " then the highest index");
        if (survey.commitIndex() < lastIndex) {
            line(
                    output,
                    "unconfirmed",
                    "entries " + (survey.commitIndex() + 1) + " to " + lastIndex + " become committed, although they"
                            + " may never have been acknowledged, or were replaced on other members");
        }
        OfflineTask.describeAssumedStart(output, survey);
        final String missing = StreamSurvey.missing(survey);
        if (missing != null) {
            line(output, "missing", missing + "; the new cluster will lack them, so prefer even an older backup");
        }
        line(output, "writers", "all exactly-once writers are ended");
    }
}
