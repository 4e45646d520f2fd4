package io.quorumlog.process;

import static io.quorumlog.process.Requests.call;
import static io.quorumlog.process.Requests.element;
import static io.quorumlog.process.Requests.read;
import static io.quorumlog.process.Requests.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The backups of every release can be restored whole, and their chains can be continued. */
@Tag("slow")
final class OldBackupsIT {
    @RegisterExtension
    final ProcessCluster original = new ProcessCluster(1);

    @RegisterExtension
    final ProcessCluster restored = new ProcessCluster(1);

    static List<StoredData> backups() throws IOException {
        return StoredData.withFile("-backup.zip");
    }

    /** The other backups were taken from copies of the stored directories, so those directories can't continue them. */
    static Stream<StoredData> chains() throws IOException {
        return backups().stream().filter(data -> !Set.of("policies", "retries").contains(data.name()));
    }

    @ParameterizedTest
    @MethodSource("backups")
    void backupIsRestoredWholeAtTheOldestLevel(StoredData data) throws Exception {
        StoredData.unpack(data.file("-backup.zip"), original.directory());

        restoreAndStart();

        assertEquals(Level.OLDEST, restored.figure(1, "level"));
        StoredContents.assertSameReplies(data, restored);
        if (StoredContents.hasWork(data)) {
            StoredContents.assertWorkContinues(data, restored);
        }
    }

    @ParameterizedTest
    @MethodSource("chains")
    void chainContinuesAtTheNewestLevel(StoredData data) throws Exception {
        data.unpackInto(original);
        StoredData.unpack(data.file("-backup.zip"), original.directory());

        continueChainAndRestore();

        StoredContents.assertWorkContinues(data, restored);
    }

    @Test
    void chainOfTheFirstReleaseWithBackupsContinues() throws IOException {
        StoredRelease.V0_4.data("files").unpackInto(original);

        continueChainAndRestore();

        assertEquals(List.of("1-0"), read(restored, 1, "done"));
        assertEquals(600_000L, element(call(restored, 1, "XGROUP POLICY done ledger"), 1));
    }

    private void continueChainAndRestore() throws IOException {
        original.startAll();
        run(original, 1, "LEVEL " + Level.NEWEST, "XADD added 1 f v");
        // A new chain would have the number 2.
        ToolRun.client(original, "", "backup", backup()).expect(0, "000001-");

        restoreAndStart();

        assertEquals(Level.NEWEST, restored.figure(1, "level"));
        assertEquals(1L, call(restored, 1, "XLEN added"));
    }

    private void restoreAndStart() throws IOException {
        List<String> arguments = new ArrayList<>(restored.arguments(1));
        arguments.addAll(List.of("--restore", backup()));
        ToolRun.run(restored, Version.TODAY.script("node", arguments), "").expect(0, " messages");
        restored.startAll();
    }

    private String backup() {
        return original.directory().resolve("backup").toString();
    }
}
