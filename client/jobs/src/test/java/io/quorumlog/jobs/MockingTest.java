package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.quorumlog.jobs.internal.values.RunState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What mocks and spies of the public types need. A mock has no fields, and sees only the calls of its methods. */
@NullMarked
class MockingTest {
    @Test
    void aWorkerCallsItsRoutersThemselves() throws Exception {
        final List<Boolean> sawRouter = new ArrayList<>();
        final JobRouter router = new JobRouter().otherwise(job -> {
            sawRouter.add(isCalledBy(JobRouter.class));
            if (job.death().isEmpty()) {
                throw JobFailure.reject("no mailbox");
            }
        });
        final TestJobs test = new TestJobs();
        try (Jobs jobs = test.jobs()) {
            final JobQueue mail = jobs.declare("mail");
            mail.send(Map.of("to", "ada"));
            jobs.worker(mail).onDead(router).start(router);

            test.runWorker("mail");
        }

        assertEquals(List.of(true, true), sawRouter);
    }

    private static boolean isCalledBy(final Class<?> type) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(type.getName())));
    }

    @Test
    @SuppressWarnings("NullAway") // A mock's constructor does not run.
    void aJobWithoutFieldsCanBeMarked() {
        assertNotNull(RunState.of(new Job(null)));
    }
}
