package io.quorumlog.node.offline;

import static io.quorumlog.store.ChangedLog.CLUSTER_ID;
import static io.quorumlog.store.ChangedLog.member;
import static io.quorumlog.store.ChangedLog.voters;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.FileStateRecord;
import io.quorumlog.store.ChangedLog;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.StoreLayout;
import io.quorumlog.store.TrimmedLog;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OpenedLog;
import io.quorumlog.store.directory.RemovedMarker;
import io.quorumlog.store.tail.CommittedTailer;
import io.quorumlog.store.tail.TailException;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SurvivorTest {
    private static final NodeIdentity IDENTITY = TrimmedLog.IDENTITY;
    private static final ClusterSpec SETTING = ClusterSpec.parse("cluster", "2=n2:5500:6500");

    @TempDir
    Path directory;

    private ChangedLog write(final int level) {
        return new ChangedLog(directory, IDENTITY).bootstrap(level, 1, 2, 3).client("kept");
    }

    private static String run(final OfflineTask task) throws IOException {
        final StringWriter output = new StringWriter();
        task.run(output);
        return output.toString();
    }

    private String survive(final ClusterSpec setting) throws IOException {
        return run(new Survivor(directory, setting, CLUSTER_ID, InputStream.nullInputStream()));
    }

    private String answer(final String typed) throws IOException {
        return run(new Survivor(directory, SETTING, null, new ByteArrayInputStream(typed.getBytes(US_ASCII))));
    }

    private String verify() throws IOException {
        return run(new OfflineTask.Verify(directory));
    }

    private static void assertContains(final String expected, final String text) {
        assertTrue(text.contains(expected), text);
    }

    /** Opens the directory with its old setting, checks that it can lead alone, and returns its membership. */
    private Membership assertRecreated(final Integer... removed) {
        try (ChangedLog node = new ChangedLog(directory, IDENTITY)) {
            final ReplicaLog log = node.log;
            final MembersEntry entry = log.membership().entry();
            assertFalse(log.isBlank());
            assertEquals(Level.OLDEST, log.level());
            assertEquals(log.lastIndex(), log.commitWatermark());
            assertEquals(log.lastIndex(), log.membership().index());
            assertEquals(List.of(member(2, false)), entry.members());
            assertEquals(List.of(removed), entry.removed());
            assertNotEquals(0, entry.clusterIdHigh());
            return log.membership();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 12, 13})
    void recreatesAClusterOfEveryLevel(final int level) throws IOException {
        write(level).close();

        final String output = answer(CLUSTER_ID + "\n");

        assertContains("last entry        2@1, appended at 1970-01-01T00:00:01Z\ncommitted         up to 2", output);
        assertContains("all entries after 2,", output);
        assertContains("node-id=2 cluster=2=n2:5500:6500 join=true", output);
        final Membership members = assertRecreated(1, 3);
        assertEquals(level < Level.OLDEST ? 4 : 3, members.index());
        final String newId = ClusterIdentity.idText(members.entry().clusterIdHigh(), 2);
        assertContains("new cluster       " + newId, output);
        assertContains("removed IDs       1, 3\ncluster           " + newId, verify());
        assertContains("term              1000001\n", verify());
        assertContains(
                " 2=n2:5500/n2:6500 removed=1,3 cluster-id-prefix=" + newId.substring(0, 16) + "\n",
                run(new OfflineTask.Dump(directory, 1, 9, false)));
    }

    @Test
    void changesNothingWithoutConfirmationOrAddresses() throws IOException {
        write(Level.WRITERS).close();
        final String before = verify();

        assertContains(
                "--cluster-id " + CLUSTER_ID,
                assertThrows(StorageException.class, () -> answer("")).getMessage());
        assertThrows(StorageException.class, () -> answer("yes\n"));
        assertThrows(StorageException.class, () -> answer(ClusterIdentity.idText(9, 2) + "\n"));
        assertContains(
                "--cluster 2=",
                assertThrows(ConfigException.class, () -> survive(null)).getMessage());
        assertThrows(ConfigException.class, () -> survive(ClusterSpec.parse("cluster", "1=n1:5500:6500")));

        assertEquals(before, verify());
    }

    @Test
    void refusesADirectoryThatIsInUseOrHasNoEntries() {
        try (ChangedLog node = new ChangedLog(directory, IDENTITY)) {
            node.opened.flush();
            assertContains(
                    "another process is using it",
                    assertThrows(StorageException.class, () -> survive(SETTING)).getMessage());
        }
        assertContains(
                "holds no entries",
                assertThrows(StorageException.class, () -> survive(SETTING)).getMessage());
    }

    @Test
    void endsAllWriters() throws IOException {
        write(Level.WRITERS).emptyCheckpoint().close();

        survive(SETTING);

        final long index = assertRecreated(1, 3).index();
        try (ChangedLog node = new ChangedLog(directory, IDENTITY)) {
            assertEquals(index - 1, node.log.checkpointStart());
        }
    }

    @Test
    void keepsStreamsButNotWriters() throws IOException {
        write(Level.STREAMS)
                .emptyCheckpoint()
                .row((byte) 'w')
                .row((byte) 'n')
                .row(StreamRow.TYPE)
                .close();

        survive(SETTING);

        try (ChangedLog node = new ChangedLog(directory, IDENTITY)) {
            final ReplicatedTable table = new ReplicatedTable(node.log, TableLimits.DEFAULT, new ImpliedRows());
            table.onIteration();
            assertTrue(table.isReady());
            assertEquals(1, table.rows().count(StreamRow.TYPE));
            assertEquals(0, table.rows().count((byte) 'w') + table.rows().count((byte) 'n'));
        }
    }

    @Test
    void warnsOfLostStreamsOnAMemberThatWasCatchingUpFromASnapshot(@TempDir final Path leaderDirectory)
            throws IOException {
        final UnsafeBuffer snapshot = new UnsafeBuffer(new byte[FileStateRecord.MAX_LENGTH]);
        final int length;
        try (TrimmedLog leader = new TrimmedLog(leaderDirectory)) {
            appendNumber(leader, RecordKind.LEVEL, Level.STREAMS, Short.BYTES);
            appendNumber(leader, RecordKind.CHECKPOINT, leader.log.lastIndex() + 1, Long.BYTES);
            leader.fillTo(3);
            appendNumber(leader, RecordKind.CHECKPOINT, leader.log.lastIndex() + 1, Long.BYTES);
            leader.trim(leader.log.lastIndex()).settle();
            assertTrue(leader.log.trimming().dropTrimmed(Long.MAX_VALUE));
            length = leader.log.reader().copySnapshot(snapshot, 0);
        }
        try (TrimmedLog follower = new TrimmedLog(directory)) {
            follower.log.installSnapshot(new LogRecord().wrap(snapshot, 0, length));
            follower.settle();
        }

        assertContains(
                "lacks all streams",
                assertThrows(StorageException.class, this::verify).getMessage());
        ChangedLog.turnIntoCopy(directory);
        assertContains(
                "lacks all streams",
                assertThrows(StorageException.class, () -> run(new TrustCopy(directory)))
                        .getMessage());
        assertContains("missing           all streams, messages and consumer groups", survive(SETTING));
        final String complete = run(new Survivor(leaderDirectory, SETTING, CLUSTER_ID, InputStream.nullInputStream()));
        assertFalse(complete.contains("\nmissing "), complete);
    }

    private static void appendNumber(final TrimmedLog node, final byte kind, final long value, final int length) {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
        payload.putLong(0, value, LITTLE_ENDIAN);
        node.log.appendEntry(kind, node.log.term(), 1000, payload, 0, length);
        node.settle();
    }

    @Test
    void copyOfALearnerLeadsAtItsAddressesFromTheLog() throws IOException {
        write(Level.MEMBERSHIP)
                .members(voters(1, 3, 4).without(3).with(member(2, true).replacing(1)))
                .close();
        ChangedLog.turnIntoCopy(directory);
        assertContains("members           1, 2 (learner), 4\n", verify());

        final String output = survive(null);

        assertContains("this is a copy", output);
        assertContains("had no vote", output);
        assertRecreated(1, 3, 4);
    }

    @Test
    void settingOverridesTheLogAndRevivesARemovedMember() throws IOException {
        write(Level.MEMBERSHIP)
                .members(voters(1, 3).with(new MembersEntry.Member(2, false, 0, "old:1", "old:2")))
                .close();
        RemovedMarker.write(directory, 2, 1);
        assertContains("this member was removed", verify());
        assertThrows(StorageException.class, () -> run(new TrustCopy(directory)));

        assertContains("was removed", survive(ClusterSpec.parse("cluster", SETTING + ",7=n7:5500:6500")));

        assertFalse(RemovedMarker.exists(directory));
        assertRecreated(1, 3, 7);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5})
    void worksOnAMemberThatWasStillJoining(final int lastFounder) throws IOException {
        new ChangedLog(directory, new NodeIdentity(2, Membership.joining(2, 2, 3)))
                .bootstrap(Level.MEMBERSHIP, 1, 3, lastFounder)
                .close();

        survive(SETTING);

        assertRecreated(lastFounder == 2 ? new Integer[] {1, 3} : new Integer[] {1, 3, 5});
    }

    @Test
    void crashAfterTheBatchLeavesABlankCopyAndTheSameCommandFinishes() throws IOException {
        write(Level.FIRST).close();
        ChangedLog.turnIntoCopy(directory);
        try (OpenedLog opened = LogDirectory.open(directory, IDENTITY, StoreLayout.MIB)) {
            final ReplicaLog log = new ReplicaLog(opened.stream(), opened.recovered(), IDENTITY);
            SurvivorBatch.append(log, new MembersEntry(7, List.of(member(2, false)), List.of(1, 3)), 0);
            assertTrue(log.isCopy());
        }

        survive(SETTING);

        assertNotEquals(7, assertRecreated(1, 3).entry().clusterIdHigh());
    }

    @Test
    void crashWithinTheBatchLeavesNoneOfIt() throws IOException {
        write(Level.WRITERS).emptyCheckpoint().close();
        try (OpenedLog opened = LogDirectory.open(directory, IDENTITY, StoreLayout.MIB)) {
            final ReplicaLog log = new ReplicaLog(opened.stream(), opened.recovered(), IDENTITY);
            SurvivorBatch.append(log, new MembersEntry(7, List.of(member(2, false)), List.of(1, 3)), 0);
        }
        ChangedLog.damage(directory, 1, "n2:6500");

        assertContains("last entry        3@1,", survive(SETTING));

        assertEquals(6, assertRecreated(1, 3).index());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void trimmedLogStaysValidEvenIfDamageHasTakenItsTrimEntry(final boolean isDamaged) throws IOException {
        final long first;
        try (TrimmedLog node = new TrimmedLog(directory).fillTo(3)) {
            first = node.log.lastIndex();
            node.append();
            node.append();
            node.trim(first).settle();
        }
        new TrimmedLog(directory).close();
        assertFalse(Files.exists(directory.resolve(FileCycle.fileName(1))));
        if (isDamaged) {
            ChangedLog.damage(directory, 3, "entry " + (first + 2));
        }

        final String output = survive(SETTING);

        assertEquals(isDamaged, output.contains("everything after entry " + (first + 1)), output);
        assertEquals(isDamaged, Files.isDirectory(directory.resolve("damaged-1")));
        assertRecreated(1, 3);
        assertContains("trimmed           before " + first, verify());
    }

    @Test
    void tailerContinuesAcrossARecreationUnlessItHasReadLostEntries() throws IOException {
        write(Level.OLDEST).client("lost").close();
        try (CommittedTailer ahead = CommittedTailer.open(directory, 3)) {
            assertEquals(3, ahead.poll().index());
            assertNull(ahead.poll());
            ChangedLog.damage(directory, 1, "lost");

            survive(SETTING);
            new ChangedLog(directory, IDENTITY).client("new").close();

            assertContains(
                    "--survivor", assertThrows(TailException.class, ahead::poll).getMessage());
        }
        try (CommittedTailer fresh = CommittedTailer.open(directory, 1)) {
            assertEquals(2, fresh.poll().index());
            assertEquals(4, fresh.poll().index());
        }
    }

    @Test
    void verifyDoesNotCheckStreamsThatAwaitRepair() throws IOException {
        write(Level.STREAMS)
                .emptyCheckpoint()
                .row(StreamRow.TYPE)
                .row(ReplicatedTable.REPAIR_ROW)
                .close();

        assertContains("the next start removes the messages whose files are gone", verify());
    }
}
