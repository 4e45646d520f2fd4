package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static io.quorumlog.process.Requests.assertHolds;
import static io.quorumlog.process.Requests.call;
import static io.quorumlog.process.Requests.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.jspecify.annotations.NullMarked;

/** Checks that what {@code use_lasting_settings} in {@code scripts/old-version} has stored on a sole member still has its effect. */
@NullMarked
final class StoredSettings {
    private StoredSettings() {}

    static void assertSettingsStillApply(final ProcessCluster nodes, final String name) {
        assertHolds(call(nodes, 1, "DEL " + name + ":protected"), "is protected");
        assertDeletedScheduleReturns(nodes, name);
        assertSupersededJobIsNotRetried(new TrackedKeys(nodes, 1, name + ":replaced"));
        assertEquals(0, repeatsAddedAfter101Ids(nodes, name + ":once"));
        assertEquals(1, repeatsAddedAfter101Ids(nodes, name + ":limited"));
    }

    private static void assertDeletedScheduleReturns(final ProcessCluster nodes, final String name) {
        run(nodes, 1, "XADD " + name + ":deleted * at 0 key due");
        untilTrue(
                "the message to move",
                () -> call(nodes, 1, "XLEN " + name + ":revived").equals(1L));
    }

    private static void assertSupersededJobIsNotRetried(final TrackedKeys jobs) {
        final String old = jobs.firstId("price", "running");
        final Object message = Requests.element(jobs.get(old, "message"), 0);
        assertEquals(1L, jobs.call("XNACK", "ledger FAIL IDS 1 " + message));
        untilTrue("the job to be canceled", () -> jobs.get(old, "state").equals("canceled"));
        assertEquals("scheduled", jobs.get("key:price", "state"));
    }

    /** The stored IDs have expired, so new ones show how many the stream remembers. */
    private static long repeatsAddedAfter101Ids(final ProcessCluster nodes, final String stream) {
        try (RespClient client = nodes.client(1)) {
            for (int id = 0; id <= 100; id++) {
                client.call("XADD", stream, "IDMP", "later", id, "*", "n", id);
            }
            final long before = (Long) client.call("XLEN", stream);
            client.call("XADD", stream, "IDMP", "later", 0, "*", "n", 0);
            return (Long) client.call("XLEN", stream) - before;
        }
    }
}
