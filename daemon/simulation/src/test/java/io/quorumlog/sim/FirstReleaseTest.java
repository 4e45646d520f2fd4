package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.LogFixture;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Release 0.1 refuses a log that raises the level, even if that entry is in a file that its startup does not read. */
class FirstReleaseTest {
    /** As in a real node of that release. */
    private static final int FILES_READ = 5;

    private final LogFixture fixture = new LogFixture(4_096);

    @Test
    void startsOnALogOfTheFirstLevel() {
        bootstrap(Level.FIRST);
        commit();
        fillFiles();

        assertNull(refusal());
    }

    @Test
    void refusesAnUncommittedRiseInAnOldFile() {
        proposeRise();
        fillFiles();

        assertRefused();
        fixture.start(FILES_READ);
        assertEquals(Level.FIRST, fixture.log.level());
        assertEquals(Level.NEWEST, fixture.log.nextLevel());
    }

    @Test
    void refusesARiseThatWasCommittedManyFilesLater() {
        proposeRise();
        fillFiles();
        commit();

        assertRefused();
    }

    @Test
    void refusesAnUncommittedBootstrapAtAHigherLevel() {
        bootstrap(Level.NEWEST);
        fillFiles();

        assertRefused();
    }

    private void bootstrap(final int level) {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[ClusterIdentity.MAX_LENGTH]);
        final int length = new ClusterIdentity(5, 6, Membership.of(1, 2, 3), level).encode(bytes, 0);
        fixture.log.persistHardState(1, 1, false);
        fixture.append(RecordKind.CLUSTER, Arrays.copyOf(bytes.byteArray(), length), 0);
    }

    private void proposeRise() {
        bootstrap(Level.FIRST);
        commit();
        fixture.append(RecordKind.LEVEL, new byte[] {Level.NEWEST, 0}, 0);
    }

    private void commit() {
        fixture.flush();
        fixture.log.onCommit(fixture.log.lastIndex());
        fixture.settle();
    }

    private void fillFiles() {
        while (fixture.stream.currentFile() <= FILES_READ) {
            fixture.append("uncommitted");
            fixture.settle();
        }
    }

    private String refusal() {
        return FirstRelease.instance().refusal(fixture.stream.storedFiles(), 2, new int[] {1, 2, 3}, FILES_READ);
    }

    private void assertRefused() {
        final String refusal = refusal();
        assertTrue(refusal != null && refusal.contains("written by a newer version"), "refusal: " + refusal);
    }
}
