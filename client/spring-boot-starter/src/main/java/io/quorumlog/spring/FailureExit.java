package io.quorumlog.spring;

import io.quorumlog.jobs.Worker;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.LogFactory;
import org.springframework.context.ConfigurableApplicationContext;

/** Closes the application and exits with status 1 once a worker has failed, so that a supervisor restarts it or raises an alarm. */
final class FailureExit {
    private static final Duration POLL = Duration.ofMillis(250);

    /** If one of these has started the application, the JVM belongs to a test or to a servlet container. */
    private static final List<String> HOSTS = List.of(
            "org.junit.",
            "org.testng.",
            "org.springframework.test.",
            "org.springframework.boot.web.servlet.support.SpringBootServletInitializer");

    private final ConfigurableApplicationContext context;
    private final List<Worker> workers;
    private final CountDownLatch closed = new CountDownLatch(1);

    FailureExit(final ConfigurableApplicationContext context, final List<Worker> workers) {
        this.context = context;
        this.workers = workers;
    }

    /** With a daemon thread, the JVM could exit with status 0 as soon as the worker's threads have ended. */
    void start() {
        Thread.ofPlatform().name("quorumlog-exit").daemon(false).start(this::run);
    }

    /** Call this in the thread that starts the application. */
    static boolean ownsProcess() {
        final List<StackTraceElement> frames = List.of(Thread.currentThread().getStackTrace());
        return frames.stream().anyMatch(frame -> frame.getMethodName().equals("main"))
                && frames.stream().noneMatch(frame -> HOSTS.stream().anyMatch(frame.getClassName()::startsWith));
    }

    private void run() {
        try {
            while (!closed.await(POLL.toMillis(), TimeUnit.MILLISECONDS) && !areAllClosed()) {
                workers.stream()
                        .filter(worker -> worker.state() == Worker.State.FAILED)
                        .findFirst()
                        .ifPresent(this::exit);
            }
        } catch (InterruptedException e) {
            // The JVM is shutting down.
        }
    }

    /** The application may close the client itself, and then expects the JVM to exit. */
    private boolean areAllClosed() {
        return !workers.isEmpty() && workers.stream().allMatch(worker -> worker.state() == Worker.State.STOPPED);
    }

    @SuppressWarnings("SystemExitOutsideMain") // The main method has returned, and no other call sets the status.
    private void exit(final Worker failed) {
        LogFactory.getLog(FailureExit.class)
                .error("the application exits with status 1, because " + failed + " has failed: "
                        + failed.problem().orElseThrow());
        try {
            context.close();
        } finally {
            System.exit(1);
        }
    }

    void close() {
        closed.countDown();
    }
}
