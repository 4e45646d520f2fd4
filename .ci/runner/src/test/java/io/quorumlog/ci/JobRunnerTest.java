package io.quorumlog.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class JobRunnerTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    @Test
    void continuedRunKnowsWhatPassedAndWhatFailed() throws IOException {
        final JobRunner runner = runner();
        runner.run(job("good", "echo routine"));
        runner.run(job("bad", "echo noise; echo 'FAILED: SomeIT.test'; echo cause; exit 1"));

        assertTrue(results().has("good"));
        assertEquals(List.of("bad"), results().failures());
        final String text = output.toString(StandardCharsets.UTF_8);
        assertTrue(text.contains("FAILED: SomeIT.test\ncause"), text);
        assertFalse(text.contains("routine") || text.contains("noise"), text);
    }

    @Test
    void jobThatIsKilledWhileTheRunGoesOnHasFailed() throws IOException {
        runner().run(job("killed", "kill -KILL $$"));

        assertEquals(List.of("killed"), results().failures());
    }

    @Test
    void interruptedJobHasNoResult() throws Exception {
        final JobRunner runner = runner();
        final Thread thread = new Thread(() -> runner.run(job("long", "trap 'exit 1' TERM; touch began; sleep 600")));
        thread.start();
        while (!Files.exists(directory.resolve("began"))) {
            Thread.sleep(1);
        }
        do {
            runner.interrupt();
            thread.join(10);
        } while (thread.isAlive());
        runner.run(job("later", "touch later"));

        assertFalse(results().has("long"));
        assertFalse(Files.exists(directory.resolve("later")));
    }

    private JobRunner runner() throws IOException {
        return new JobRunner(directory, results(), new PrintStream(output, true, StandardCharsets.UTF_8));
    }

    private Results results() throws IOException {
        return new Results(directory.resolve("results"));
    }

    private Job job(final String name, final String script) {
        return new Job(name, name, false, Job.Load.SHARED, directory, Map.of(), List.of("sh", "-c", script));
    }
}
