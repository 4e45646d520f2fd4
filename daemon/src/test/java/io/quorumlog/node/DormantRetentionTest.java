package io.quorumlog.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.LogFixture;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.offline.SurvivorBatch;
import io.quorumlog.raft.Membership;
import io.quorumlog.store.ChangedLog;
import io.quorumlog.store.FileCycle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which starts are refused. Each entry of these logs has the timestamp 1000. */
final class DormantRetentionTest {
    private static final NodeIdentity IDENTITY = new NodeIdentity(1, Membership.of(1));
    private static final long NOW_MS = 61_001;
    private static final Retained ONE_MINUTE = new Retained(0, 60_000, 0);

    @TempDir
    Path directory;

    private boolean hasPeers;

    private ChangedLog write(final int level) {
        return new ChangedLog(directory, IDENTITY).bootstrap(level, 1).client("old");
    }

    private void assertRefused(final Retained limits, final String settings) {
        final String message = assertThrows(
                        ConfigException.class, () -> DormantRetention.check(directory, limits, hasPeers, NOW_MS))
                .getMessage();
        assertTrue(message.startsWith(settings + " would delete entries in " + directory), message);
    }

    private void assertStarts(final Retained limits) {
        assertDoesNotThrow(() -> DormantRetention.check(directory, limits, hasPeers, NOW_MS));
    }

    private static void beginTerm(final ChangedLog node, final byte kind, final byte[] payload) {
        node.log.persistHardState(node.log.term() + 1, 1, false);
        node.log.appendEntry(kind, node.log.term(), 1000, new UnsafeBuffer(payload), 0, payload.length);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0, 0, retain-bytes=1",
        "0, 60000, 0, retain-ms=60000",
        "0, 0, 9000000000000000, retain-free-bytes=9000000000000000",
        "1, 60000, 1, retain-bytes=1 and retain-ms=60000"
    })
    void eachExceededLimitIsNamed(final long bytes, final long ms, final long freeBytes, final String settings) {
        write(Level.FIRST).close();

        assertRefused(new Retained(bytes, ms, freeBytes), settings);
    }

    @Test
    void limitsThatDeleteNothingNowAreAccepted() {
        write(Level.FIRST).close();

        assertStarts(new Retained(128L << 20, 60_001, 1));
    }

    @Test
    void freeBytesAreRefusedIfAnotherMembersDiskCouldTriggerThem() {
        write(Level.FIRST).close();
        hasPeers = true;

        assertRefused(new Retained(0, 0, 1), "retain-free-bytes=1 on any member that is low on disk space");
        assertStarts(new Retained(128L << 20, 60_001, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 11, 13})
    void retentionThatIsInEffectAlreadyIsAccepted(final int level) {
        write(level).close();

        assertStarts(ONE_MINUTE);
    }

    @Test
    void directoryWithoutEntriesIsAccepted() {
        final Retained tight = new Retained(1, 1, 0);
        assertStarts(tight);

        new ChangedLog(directory, IDENTITY).bootstrap(Level.FIRST, 1).close();
        assertStarts(tight);
    }

    @Test
    void limitsAreAcceptedOnceALeaderHasRaisedTheLevel() {
        try (ChangedLog node = write(Level.FIRST)) {
            beginTerm(node, RecordKind.LEVEL, new byte[] {Level.OLDEST, 0});
        }

        assertStarts(ONE_MINUTE);
    }

    @Test
    void raiseThatAnotherLeaderHasReplacedDoesNotCount() {
        try (ChangedLog node = write(Level.FIRST)) {
            beginTerm(node, RecordKind.LEVEL, new byte[] {Level.OLDEST, 0});
            node.log.persistHardState(3, 0, false);
            node.log.appendReplicated(LogFixture.record(RecordKind.NO_OP, node.log.lastIndex(), 3, 1000, new byte[0]));
        }

        assertRefused(ONE_MINUTE, "retain-ms=60000");
    }

    @Test
    void raiseByAnOfflineTaskCountsOnlyAfterTheFirstElection() {
        write(Level.FIRST).close();
        for (int run = 0; run < 2; run++) {
            try (ChangedLog node = new ChangedLog(directory, IDENTITY)) {
                SurvivorBatch.append(node.log, ChangedLog.voters(1), NOW_MS);
                node.log.onCommit(node.log.lastIndex());
            }
            assertRefused(ONE_MINUTE, "retain-ms=60000");
        }

        try (ChangedLog node = new ChangedLog(directory, IDENTITY)) {
            beginTerm(node, RecordKind.NO_OP, new byte[0]);
        }
        assertStarts(ONE_MINUTE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"first entry", "second entry"})
    void damageInAnOldFileHidesNoEntries(final String victim) throws IOException {
        try (ChangedLog node = new ChangedLog(directory, IDENTITY).bootstrap(Level.FIRST, 1)) {
            node.client("first entry").client("second entry");
            node.log.trimming().closeFileOf(node.log.lastIndex());
            node.client("in the next file");
        }
        ChangedLog.damage(directory, 1, victim);

        assertRefused(ONE_MINUTE, "retain-ms=60000");
    }

    @Test
    void sizeLimitMustLeaveRoomForTheFileThatTheRaiseStarts() throws IOException {
        write(Level.FIRST).close();
        final long bytes = Files.size(directory.resolve(FileCycle.fileName(1)));

        assertRefused(new Retained(bytes, 0, 0), "retain-bytes=" + bytes);
    }
}
