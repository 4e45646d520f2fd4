package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the table's checkpoints are written, how long their files are kept, and how they are loaded. */
class CheckpointTest {
    @Test
    void missingTrimmedFileIsDamageIfTheCheckpointStartsInIt() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member member = cluster.leader(cluster.members);
        for (int i = 0; i < 100; i++) {
            member.register();
        }
        cluster.run(500);
        final int file = member.log.newestFile();
        while (member.log.newestFile() == file) {
            member.ask("APPEND " + "x".repeat(ScriptedCluster.FILE_BYTES / 16));
        }
        member.ask("TRIM " + (member.log.lastIndex() + 1));
        cluster.cutOff(member);
        cluster.run(1000);
        assertTrue(member.ask("STATUS").contains(" kept_for:checkpoint "));

        IntStream.of(member.stream.fileNumbers()).filter(each -> each <= file).forEach(member.stream::deleteFile);

        final DamagedLogException damage = assertThrows(DamagedLogException.class, member::restart);
        assertTrue(damage.getMessage().contains("the start of the log is lost"), damage.getMessage());
    }

    @Test
    void trimmedFilesAreKeptUntilANewerCheckpointIsCommitted() {
        final ScriptedCluster cluster = new ScriptedCluster(3);
        final Member member = cluster.leader(cluster.members);
        for (int i = 0; i < 100; i++) {
            member.register();
        }
        cluster.run(500);
        final long start = member.log.checkpointStart();
        final int file = member.log.newestFile();
        // Closing more files would start a checkpoint.
        while (member.log.newestFile() == file) {
            member.ask("APPEND " + "x".repeat(ScriptedCluster.FILE_BYTES / 16));
        }
        final String writers = member.ask("WRITERS");
        final long trim = member.log.lastIndex() + 1;
        member.ask("TRIM " + trim);
        assertEquals(trim, member.log.firstIndex());
        assertEquals(start, member.log.checkpointStart());

        cluster.cutOff(member);
        cluster.run(1000);

        assertTrue(member.log.checkpointStart() >= trim, "no uncommitted checkpoint was appended");
        assertTrue(member.log.baseIndex() < start, "the committed checkpoint was deleted");
        assertTrue(member.ask("STATUS").contains(" kept_for:checkpoint "));
        member.restart();
        assertTrue(member.log.baseIndex() < start, "the restart dropped the committed checkpoint");
        assertEquals(writers, member.ask("WRITERS"));

        cluster.connect(cluster.members);
        cluster.await("the deletion", () -> member.log.baseIndex() >= start);
        assertEquals(writers, member.ask("WRITERS"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void checkpointsPauseUnlessADiskIsNearlyFull(final boolean isNearlyFull) {
        final SingleMember member = new SingleMember(8 * 1024, SingleMember.SMALL_LIMITS);
        member.disk.free = isNearlyFull ? 512 << 20 : member.disk.free;
        member.register("WRITER");

        assertTrue(isTrimSoonFollowedByACheckpoint(member));
        assertEquals(isNearlyFull, isTrimSoonFollowedByACheckpoint(member));
    }

    private static boolean isTrimSoonFollowedByACheckpoint(final SingleMember member) {
        final long trim = member.number("APPEND x") + 1;
        member.number("TRIM " + trim);
        for (int ms = 0; ms < 30; ms++) {
            member.iterate();
        }
        return member.log.checkpointStart() >= trim;
    }

    @Test
    void loadEndsAlthoughTheLogGrowsByMoreThanASlicePerIteration() {
        final SingleMember member = new SingleMember(1 << 20, SingleMember.SMALL_LIMITS);
        final String append = "APPEND " + "x".repeat(SingleMember.SMALL_LIMITS.loadSliceBytes());
        member.register("WRITER");
        for (int i = 0; i < 50; i++) {
            member.number(append);
        }
        member.restart();
        assertTrue(member.replica.table().isLoading());

        for (int i = 0; i < 100; i++) {
            member.client.send(append, append, append);
            member.iterate();
        }

        assertTrue(member.replica.table().isReady());
    }
}
