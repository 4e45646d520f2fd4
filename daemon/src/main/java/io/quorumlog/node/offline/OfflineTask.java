package io.quorumlog.node.offline;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.log.recovery.Salvage;
import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.raft.Membership;
import io.quorumlog.store.directory.OfflineDirectory;
import io.quorumlog.store.directory.Redundancy;
import io.quorumlog.store.directory.RemovedMarker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Locale;

/**
 * A task on the data directory of a stopped node. Only {@link TrustCopy}, {@link Survivor} and {@link Restore} modify the directory.
 */
public sealed interface OfflineTask
        permits OfflineTask.Verify, OfflineTask.Dump, TrustCopy, Survivor, Restore, BackupList {
    Path dataDir();

    /**
     * Runs the task. It always reads the whole log, because records after a damaged one must not be mistaken for a
     * valid part of the log.
     *
     * @param output receives the results
     * @throws StorageException if the log is damaged, unreadable or in use by a node
     * @throws IOException if writing to {@code output} fails
     */
    void run(Writer output) throws IOException;

    /** Describes the damage as startup would, and mentions an unfinished repair if there is one. */
    static StorageException damage(final LogSurvey survey, final Path repair) {
        return repair == null || !(survey.damage() instanceof DamagedLogException)
                ? survey.damage()
                : new StorageException(
                        survey.damage().getMessage() + "; a repair was started in " + repair
                                + ", and resumes at the next startup",
                        survey.damage());
    }

    static StorageException incomplete(final String missing) {
        return new StorageException(
                "lacks " + missing
                        + "; a leader can complete it, but to recover a cluster, prefer a directory or backup that lacks nothing");
    }

    /** Prints a line if the log's oldest entries are gone although it does not show that they were trimmed. */
    static void describeAssumedStart(final Writer output, final LogSurvey survey) throws IOException {
        if (survey.isStartAssumed()) {
            describeAssumedStart(output, survey.firstIndex());
        }
    }

    static void describeAssumedStart(final Writer output, final long firstIndex) throws IOException {
        line(
                output,
                "beware",
                "entries before " + firstIndex
                        + " are missing, and count as trimmed: either retention deleted them while this copy was taken, or the copy is incomplete");
    }

    /** Prints one name and value of the report. */
    static void line(final Writer output, final String name, final String value) throws IOException {
        output.write(String.format(Locale.ROOT, "%-18s%s%n", name, value));
    }

    /** Verifies a data directory and summarizes its contents. */
    record Verify(Path dataDir) implements OfflineTask {
        @Override
        public void run(final Writer output) throws IOException {
            try (OfflineDirectory directory = OfflineDirectory.open(dataDir)) {
                final LogSurvey survey = directory.survey(false);
                final Path repair = directory.pendingRepair();
                if (survey.damage() != null) {
                    if (directory.isCopy(survey) && directory.survey(true).damage() == null) {
                        line(
                                output,
                                "beware",
                                "the later files are intact, but only " + OfflineFlags.SURVIVOR
                                        + " keeps them: to recover a cluster from this copy, run it before any start");
                    }
                    throw damage(survey, repair);
                }
                line(output, "data-dir", dataDir.toString());
                if (!survey.isEmpty()) {
                    describe(output, survey, directory, repair != null);
                    StreamSurvey.report(survey, output);
                }
                if (repair != null) {
                    line(
                            output,
                            "at the next start",
                            "resumes the repair started in " + repair + ": entries after index " + survey.lastIndex()
                                    + " will come from the leader");
                }
                if (survey.repair() != null) {
                    line(output, "at the next start", survey.repair());
                }
                if (!survey.filesToDelete().isEmpty()) {
                    line(
                            output,
                            "at the next start",
                            "deletes files that are no longer needed: " + String.join(", ", survey.filesToDelete()));
                }
                if (RemovedMarker.exists(dataDir)) {
                    line(output, "at the next start", "refuses to start, because this member was removed");
                }
                final String missing = survey.isEmpty() ? null : StreamSurvey.missing(survey);
                if (missing != null) {
                    line(output, "missing", missing);
                    throw incomplete(missing);
                }
                line(output, "sound", survey.records() + " records, every checksum right");
            }
        }

        private static String blank(final LogSurvey survey, final boolean isCopy, final boolean isUnderRepair) {
            final Membership members = survey.membership();
            if (survey.isCopy() || isCopy && !survey.isBlank() && !Redundancy.isCopyTrusted(members, members)) {
                return "yes, it is a copy, and may lack what the member has acknowledged since";
            }
            return isUnderRepair || survey.hasLostEntries() ? "yes, it lost entries" : survey.isBlank() ? "yes" : "no";
        }

        private static void describe(
                final Writer output,
                final LogSurvey survey,
                final OfflineDirectory directory,
                final boolean isUnderRepair)
                throws IOException {
            final NodeIdentity identity = survey.identity();
            final String clusterId = survey.clusterId();
            line(output, "format", Integer.toString(survey.format()));
            line(output, "node", Integer.toString(identity.nodeId()));
            final Membership members = survey.membership();
            line(output, "members", MembersText.of(members));
            if (members.isChanged()) {
                line(output, "members changed", "at entry " + members.index());
                line(output, "addresses", ClusterSpec.format(members.entry()));
                line(output, "removed IDs", MembersText.ids(members.entry().removed()));
            }
            line(output, "cluster", clusterId == null ? "not known yet" : clusterId);
            if (directory.isCopy(survey)) {
                line(output, "copy", "yes, on which no node has run yet");
            }
            line(output, "blank", blank(survey, directory.isCopy(survey), isUnderRepair));
            line(output, "term", Long.toString(survey.term()));
            line(output, "voted for", survey.votedFor() == 0 ? "none" : Integer.toString(survey.votedFor()));
            line(output, "committed", "up to " + survey.commitIndex() + " at least");
            if (survey.lastIndex() < survey.firstIndex()) {
                line(output, "entries", "none");
            } else {
                line(
                        output,
                        "entries",
                        survey.firstIndex() + " to " + survey.lastIndex() + "@" + survey.lastTerm() + ", "
                                + survey.clientEntries() + " of clients");
            }
            if (survey.firstIndex() > 1) {
                line(output, "trimmed", "before " + survey.firstIndex());
            }
            CarriedSurvey.of(survey).report(output);
            describeAssumedStart(output, survey);
            line(output, "superseded", survey.supersededEntries() + " entries");
            for (final LogSurvey.FileContents file : survey.files()) {
                line(
                        output,
                        "file",
                        file.name() + "  "
                                + (file.lastIndex() < file.firstIndex()
                                        ? "no entries"
                                        : "entries " + file.firstIndex() + " to " + file.lastIndex())
                                + "  " + file.records() + " records  " + directory.bytes(file.file()) + " bytes");
            }
        }
    }

    /**
     * Prints entries, one per line, starting with the carried plain entries. For a damaged log, prints all readable entries and reports the gaps.
     *
     * @param isWhole whether payloads are printed in full
     */
    record Dump(Path dataDir, long from, long to, boolean isWhole) implements OfflineTask {
        @Override
        public void run(final Writer output) throws IOException {
            try (OfflineDirectory directory = OfflineDirectory.open(dataDir)) {
                final LogSurvey survey = LogSurvey.of(directory.files());
                final Lines lines = new Lines(
                        output, new EntryFormatter(isWhole ? Integer.MAX_VALUE : EntryFormatter.MAX_SHOWN_BYTES));
                try {
                    if (survey.damage() == null) {
                        survey.visitCarried(from, to, lines);
                        survey.visitEntries(from, to, lines::onEntry);
                    } else {
                        Salvage.visit(directory.files(), from, to, lines);
                    }
                } catch (final UncheckedIOException e) {
                    throw e.getCause();
                }
                if (survey.damage() != null) {
                    throw damage(survey, directory.pendingRepair());
                }
                if (from < survey.firstIndex() && survey.firstIndex() > 1) {
                    // On a terminal, the note must not split an entry's line.
                    output.flush();
                    System.err.println("quorumlog: entries below " + survey.firstIndex() + " are trimmed"
                            + (survey.keepsPlainEntries()
                                    ? ", except for the plain entries that compaction has carried"
                                    : ""));
                }
            }
        }

        private record Lines(Writer output, EntryFormatter text) implements Salvage.Visitor {
            @Override
            public void onEntry(final LogRecord entry, final boolean superseded) {
                write(text.of(entry, superseded));
            }

            @Override
            public void onGap(final long from, final long to) {
                write("# " + (from == to ? from + " is" : from + " to " + to + " are") + " missing or damaged\n");
            }

            private void write(final CharSequence line) {
                try {
                    output.append(line);
                } catch (final IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}
