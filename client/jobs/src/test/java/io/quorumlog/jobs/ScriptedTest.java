package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.RunState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Gives each test a client on a {@link ScriptedLink}. */
@Timeout(60)
public abstract class ScriptedTest {
    public static final Map<String, String> FIELDS = Map.of("to", "ada");
    public static final String REPORTS = "XACK|XNACK|MULTI";
    static final String RELEASED = "XNACK mail workers SILENT IFOWNER c1 IDS 1 1-0";
    public static final JobHandler WAIT = job -> Thread.sleep(Long.MAX_VALUE);

    public final ScriptedLink link = new ScriptedLink();
    public Jobs jobs = new Jobs(link);
    public JobQueue mail = jobs.queue("mail");
    public final List<Outcome> outcomes = new CopyOnWriteArrayList<>();

    @AfterEach
    protected void closeClient() {
        jobs.close();
    }

    void use(final Middleware... middleware) {
        jobs = new Jobs(link, List.of(middleware), null);
        mail = jobs.queue("mail");
    }

    public Worker.Builder worker() {
        return jobs.worker(mail).gracePeriod(Duration.ZERO).onResult(result -> outcomes.add(result.outcome()));
    }

    /** Runs one job, closes the worker, and returns its reports. */
    public List<String> reportsOf(final JobHandler handler) {
        link.deliver("1-0");
        final Worker worker = worker().start(handler);
        ScriptedLink.until(() -> !outcomes.isEmpty());
        worker.close();
        return link.requests(REPORTS);
    }

    /** Lasts until the run is canceled, without noticing that. */
    static void ignoreCancellation(final Job job) {
        ScriptedLink.until(() -> RunState.of(job).stopRequest.reason() != null);
    }

    public static JobHandler throwing(final Exception error) {
        return job -> {
            throw error;
        };
    }
}
