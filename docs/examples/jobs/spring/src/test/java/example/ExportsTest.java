package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.only;
import static org.mockito.Mockito.verify;

import example.Exports.Download;
import example.Exports.Progress;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.TestJobs;
import io.quorumlog.spring.AutoConfigureTestJobs;
import io.quorumlog.spring.JobListeners;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** Needs no cluster. */
@SpringBootTest
@AutoConfigureTestJobs
class ExportsTest {
    @Autowired
    TestJobs test;

    @Autowired
    JobListeners listeners;

    @Autowired
    Exports exports;

    @MockitoBean
    Archive archive;

    @BeforeEach
    void forgetJobs() {
        test.clear();
    }

    @Test
    void aDoubleClickStartsOneExportWhoseProgressCanBePolled() throws Exception {
        List<Progress> seen = new ArrayList<>();
        doAnswer(call -> seen.add(exports.poll("ada").progress().orElseThrow())).when(archive).add(any(), any());
        assertEquals(exports.start("ada").id(), exports.start("ada").id());
        test.drain("exports", listeners::handle);
        assertEquals(List.of(new Progress(0, 3), new Progress(1, 3), new Progress(2, 3)), seen);
        assertEquals(new Download("ada.zip"), exports.poll("ada").download().orElseThrow());
    }

    @Test
    void aCanceledExportDoesNotRunAndCanBeStartedAgain() throws Exception {
        exports.start("ada");
        exports.cancel("ada");
        assertEquals(0, test.drain("exports", listeners::handle));
        assertEquals(JobState.CANCELED, exports.poll("ada").state());
        assertTrue(exports.start("ada").added());
    }

    @Test
    void aRunningExportStopsWhenItIsCanceled() {
        doAnswer(call -> exports.cancel("ada")).when(archive).add(any(), any());
        exports.start("ada");
        assertThrows(InterruptedException.class, () -> test.drain("exports", listeners::handle));
        verify(archive, only()).add("ada.zip", "inbox");
        assertEquals(JobState.CANCELED, exports.poll("ada").state());
    }
}
