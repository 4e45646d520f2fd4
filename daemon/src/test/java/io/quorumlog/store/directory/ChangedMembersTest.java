package io.quorumlog.store.directory;

import static io.quorumlog.store.ChangedLog.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.raft.Membership;
import io.quorumlog.store.ChangedLog;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Startup decisions for a log whose members differ from the {@code cluster} setting. */
final class ChangedMembersTest {
    private static final NodeIdentity ALONE = new NodeIdentity(1, Membership.of(1));
    private static final NodeIdentity OF_THREE = new NodeIdentity(1, Membership.of(1, 2, 3));

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"false,false,false", "true,false,true", "false,true,true"})
    void copyOfASingleMemberIsTrustedOnlyIfItCanNeverHaveHadOthers(
            final boolean isJoining, final boolean hasChanged, final boolean isBlank) throws IOException {
        try (ChangedLog node = new ChangedLog(directory, ALONE).bootstrap(Level.MEMBERSHIP, 1)) {
            if (hasChanged) {
                node.members(voters(1));
            }
        }
        ChangedLog.turnIntoCopy(directory);

        try (ChangedLog node = new ChangedLog(directory, isJoining ? ALONE.asJoining() : ALONE)) {
            assertEquals(isBlank, node.log.isBlank());
            assertEquals(isBlank, node.log.isCopy());
        }
    }

    private void damageBefore(final NodeIdentity founder, final MembersEntry change) throws IOException {
        new ChangedLog(directory, founder)
                .bootstrap(Level.MEMBERSHIP, founder.membership().ids().toArray())
                .client("victim")
                .members(change)
                .close();
        ChangedLog.damage(directory, 1, "victim");
    }

    @Test
    void clusterThatGrewAfterTheDamageRepairsIt() throws IOException {
        damageBefore(ALONE, voters(1, 2, 3));

        try (ChangedLog node = new ChangedLog(directory, ALONE)) {
            assertEquals(1, node.log.lastIndex());
            assertTrue(node.log.hasLostEntries());
        }
    }

    @Test
    void clusterThatShrankAfterTheDamageKeepsItsOnlyCopy() throws IOException {
        damageBefore(OF_THREE, voters(1));

        final DamagedLogException damage =
                assertThrows(DamagedLogException.class, () -> new ChangedLog(directory, OF_THREE));

        assertEquals(voters(1), damage.members().entry());
        assertNull(DamageRepair.findPending(directory));
    }

    @Test
    void onlyVotersCountForARepair() {
        final Membership members = Membership.of(voters(1, 2).with(ChangedLog.member(3, true)), 5);

        assertFalse(Redundancy.canOthersRepair(new NodeIdentity(1, members), Origin.ORIGINAL));
        assertTrue(Redundancy.canOthersRepair(new NodeIdentity(1, members), Origin.COPY));
        assertTrue(Redundancy.canOthersRepair(new NodeIdentity(3, members), Origin.ORIGINAL));
        assertFalse(Redundancy.canOthersRepair(ALONE.asJoining(), Origin.ORIGINAL));
    }

    @Test
    void directoryOfARemovedMemberIsRefused() {
        RemovedMarker.check(directory);
        RemovedMarker.write(directory, 1, 2);

        final String message = assertThrows(StorageException.class, () -> RemovedMarker.check(directory))
                .getMessage();

        assertTrue(message.contains("was removed") && message.contains("a new node-id and join=true"), message);
    }
}
