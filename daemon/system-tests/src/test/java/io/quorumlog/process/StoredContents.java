package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks that a node has all that a release has stored, and continues its work. */
final class StoredContents {
    /** A full job record has gained these keys since release 0.9. */
    private static final Pattern KEYS_OF_LEVEL_12 = Pattern.compile("\\t(last-progress|worker|max-attempts)\\t[^\\t]+");

    private StoredContents() {}

    /** The CLI prints the same about writers, streams and groups as the release's CLI printed for its own node. */
    static void assertSameReplies(StoredData data, ProcessCluster node) throws IOException {
        ToolRun replies = ToolRun.client(node, Files.readString(data.file(".commands")));
        assertEquals(0, replies.status(), replies::output);
        String text = data.release() == StoredRelease.V0_9
                ? KEYS_OF_LEVEL_12.matcher(replies.output()).replaceAll("")
                : replies.output();
        assertIterableEquals(
                Files.readAllLines(data.file(".replies")), text.lines().toList());
    }

    /** Whether the data has queues, schedules, state machines or carried entries, whose next steps the replies do not show. */
    static boolean hasWork(StoredData data) {
        return Set.of("queues", "retries", "rules", "carried").contains(data.name());
    }

    /** Only a checkpoint holds the state of {@code orders}, while that of {@code returns} is replayed from the log. */
    static void assertWorkContinues(StoredData data, ProcessCluster node) throws Exception {
        if (data.name().equals("carried")) {
            assertEntriesAreCarriedAgain(data, node);
            return;
        }
        StoredRelease release = data.release();
        for (String stream : List.of("orders", "returns")) {
            switch (data.name()) {
                case "queues" -> StoredQueues.assertOrderAndScheduleContinue(node, stream);
                case "retries" -> StoredQueues.assertDelaysAndPauseContinue(node, stream);
                case "rules" -> assertRulesAndJobsContinue(release, node, stream);
                default -> throw new IllegalArgumentException(data + " has no work");
            }
        }
        if (data.name().equals("queues")) {
            StoredQueues.assertPacksAreWhole(node);
        }
        if (release.isAtLeast(StoredRelease.V0_10)) {
            StoredMachines.assertReplicaAndElectionContinue(node);
        }
        if (release.isAtLeast(StoredRelease.V0_11)) {
            StoredMachines.assertVerdictsAndTicksContinue(node);
        }
    }

    private static void assertEntriesAreCarriedAgain(StoredData data, ProcessCluster node) throws IOException {
        long lastIndex = node.figure(1, "last_index");
        ToolRun.client(node, "", "erase", "--yes").expect(0, "");
        assertTrue(node.figure(1, "first_stored_index") > lastIndex, "the release's files are deleted");
        assertSameReplies(data, node);
    }

    private static void assertRulesAndJobsContinue(StoredRelease release, ProcessCluster node, String stream) {
        StoredRules.assertKeysRulesAndRateContinue(node, stream);
        if (release.isAtLeast(StoredRelease.V0_8)) {
            StoredRules.assertSkipsAndIsolationContinue(node, stream);
        }
        if (release.isAtLeast(StoredRelease.V0_9)) {
            StoredJobs.assertJobsContinue(node, stream + ":jobs", release.isAtLeast(StoredRelease.V0_10));
        }
        if (release.isAtLeast(StoredRelease.V0_10)) {
            StoredQueues.assertKeepLastContinues(node, stream + ":latest");
        }
        if (release.isAtLeast(StoredRelease.V0_11)) {
            StoredSettings.assertSettingsStillApply(node, stream);
        }
    }
}
