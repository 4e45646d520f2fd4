package io.quorumlog.spring;

import static io.quorumlog.spring.Applications.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobCodec;
import io.quorumlog.jobs.JobHandle;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.TestJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Runs tracked jobs with the test client. {@link ConfigurationIT} and {@link ObservationsIT} use a real node. */
@Tag("slow")
class TrackedListenersIT {
    private static final String QUEUE = "exports";

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    record Page(String title) {}

    static class Exporter {
        final List<Page> polledProgress = new ArrayList<>();
        final JobQueue queue;
        final JobCodec<Page> progress;
        final JobCodec<List<Page>> result;

        Exporter(final Jobs jobs, final JobJson json) {
            queue = jobs.queue(QUEUE);
            progress = json.codec(Page.class);
            result = json.codec(new ParameterizedTypeReference<>() {});
        }

        @JobListener(queues = QUEUE)
        void export(final Page page, final Job job) {
            job.setProgress(page, progress);
            queue.jobById(job.id()).status().progress(progress).ifPresent(polledProgress::add);
            job.setResult(List.of(page), result);
        }
    }

    private <T> T start(final Class<T> bean, final String... options) {
        TestPropertyValues.of(Stream.of(options).map(option -> "quorumlog.queues." + QUEUE + "." + option))
                .applyTo(context);
        context.register(bean, WithoutClusterIT.Recording.class);
        context.refresh();
        return context.getBean(bean);
    }

    @AfterEach
    void closeApplication() {
        context.close();
    }

    static List<JobJson> bothJacksons() {
        return List.of(new JobJson(JsonMapper.shared()), Jackson2Json.of(new ObjectMapper()));
    }

    @ParameterizedTest
    @MethodSource("bothJacksons")
    void aListenerReportsItsProgressAndItsResultAsJson(final JobJson json) throws Exception {
        context.registerBean(JobJson.class, () -> json);
        final Exporter exporter = start(Exporter.class, "tracked=true");
        final TestJobs test = context.getBean(TestJobs.class);
        // Tests that share an application do this between them, which must not end the tracking.
        test.clear();
        final Page page = new Page("zoë");
        final JobHandle handle = exporter.queue.submit(json.fields(page));

        test.drain(QUEUE, context.getBean(JobListeners.class)::handle);

        assertEquals(List.of(page), exporter.polledProgress);
        assertEquals(List.of(page), handle.await().result(exporter.result));
        assertEquals("[{\"title\":\"zoë\"}]", handle.status().result());
        assertEquals(page, json.read(handle.status().job(), Page.class));
    }

    static class EarlySubmitter {
        final JobHandle handle;

        EarlySubmitter(final Jobs jobs) {
            handle = jobs.queue(QUEUE).submit(Map.of());
        }
    }

    @Test
    void aConstructorCanSubmit() {
        assertEquals(
                JobState.READY,
                start(EarlySubmitter.class, "tracked=true").handle.status().state());
    }

    @Test
    void aQueueIsNotTrackedByDefault() {
        final JobQueue queue = start(Exporter.class, "attempts=3").queue;
        assertHas(
                assertThrows(JobsException.class, () -> queue.submit(Map.of())).toString(), "tracked");
    }

    @ParameterizedTest
    @CsvSource({"tracked=false,keep-results=1h,tracked", "tracked=true,keep-results=0,must be positive"})
    void anUnusableRetentionFailsTheStart(final String tracked, final String retention, final String expected) {
        final Exception error = assertThrows(RuntimeException.class, () -> start(Exporter.class, tracked, retention));
        assertHas(error.toString(), "keepResults", expected);
    }

    static class Returning {
        @JobListener(queues = QUEUE)
        String export() {
            return "export.csv";
        }
    }

    @Test
    void aListenerThatReturnsItsResultFailsTheStart() {
        final Exception error = assertThrows(IllegalStateException.class, () -> start(Returning.class, "tracked=true"));
        assertHas(error.toString(), "must return void", "setResult");
    }
}
