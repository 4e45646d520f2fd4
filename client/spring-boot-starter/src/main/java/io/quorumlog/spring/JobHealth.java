package io.quorumlog.spring;

import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.Worker;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;

/** What the health indicator reports. It names no class of Actuator, because those have moved in Spring Boot 4. */
record JobHealth(String status, Map<String, Object> details) {
    static JobHealth check(final BeanFactory beans) {
        final JobWorkers workers = beans.getBean(JobWorkers.class);
        final Map<String, Object> details = new LinkedHashMap<>();
        final Optional<String> setupProblem = workers.setupProblem();
        setupProblem.ifPresent(problem -> details.put("setup", problem));
        boolean isUp = setupProblem.isEmpty();
        for (final Worker worker : workers.workers()) {
            final Worker.State state = worker.state();
            final String cause = worker.problem().map(problem -> ": " + problem).orElse("");
            details.put(worker.toString(), state + cause);
            if (state == Worker.State.FAILED || state == Worker.State.UNHEALTHY) {
                isUp = false;
            }
        }
        try {
            beans.getBean(Jobs.class).ping();
        } catch (JobsException e) {
            details.put("error", e.toString());
            isUp = false;
        }
        beans.getBeanProvider(OutboxMonitor.class).ifAvailable(outbox -> details.put("outbox", outbox.details()));
        return new JobHealth(isUp ? "UP" : "DOWN", details);
    }
}
