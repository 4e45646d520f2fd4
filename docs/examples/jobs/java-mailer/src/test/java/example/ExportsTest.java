package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.JobHandler;
import io.quorumlog.jobs.TestJobs;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Needs no cluster. */
class ExportsTest {
    final TestJobs test = new TestJobs();
    final Exports exports = new Exports(test.jobs());
    final List<String> seen = new ArrayList<>();

    @Test
    void aDoubleClickStartsOneExportWhoseProgressCanBePolled() throws Exception {
        assertEquals("No recent export", exports.describe("ada"));
        assertEquals(exports.start("ada").id(), exports.start("ada").id());
        assertEquals("Waiting", exports.describe("ada"));
        test.drain("exports", Exports.handler((file, folder) -> seen.add(exports.describe("ada"))));
        assertEquals(List.of("0 of 3 folders", "1 of 3 folders", "2 of 3 folders"), seen);
        assertEquals("Download ada.zip", exports.describe("ada"));
    }

    @Test
    void aCanceledExportDoesNotRunAndCanBeStartedAgain() throws Exception {
        exports.start("ada");
        exports.cancel("ada");
        assertEquals(0, test.drain("exports", Exports.handler((file, folder) -> {})));
        assertEquals("Canceled", exports.describe("ada"));
        assertTrue(exports.start("ada").added());
    }

    @Test
    void aRunningExportStopsWhenItIsCanceled() {
        exports.start("ada");
        JobHandler handler = Exports.handler((file, folder) -> {
            seen.add(folder);
            exports.cancel("ada");
        });
        assertThrows(InterruptedException.class, () -> test.drain("exports", handler));
        assertEquals(List.of("inbox"), seen);
        assertEquals("Canceled", exports.describe("ada"));
    }
}
