package io.quorumlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobHandle;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.Jobs;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

class LifecycleIT extends Applications {
    /** Its job lasts until after the shutdown has begun, and then needs Spring's executor and the client. */
    static class Mailer implements CommandLineRunner, DisposableBean {
        final ConfigurableApplicationContext context;

        private final ThreadPoolTaskExecutor pool;
        private final JobQueue queue;

        Mailer(final ConfigurableApplicationContext context) {
            this.context = context;
            pool = context.getBean(ThreadPoolTaskExecutor.class);
            queue = context.getBean(Jobs.class).queue(context.getEnvironment().getRequiredProperty("q"));
        }

        @Override
        public void run(final String... arguments) throws InterruptedException {
            queue.send(Map.of());
            // A worker that has started too early would take the job meanwhile.
            Thread.sleep(200);
            events.add("ready");
        }

        @JobListener(queues = "${q}")
        void deliver() throws Exception {
            events.add("started");
            while (!context.isClosed()) {
                Thread.sleep(10);
            }
            Thread.sleep(300);
            pool.submit(() -> queue.sendIn(Duration.ofDays(1), Map.of())).get();
            events.add("finished");
        }

        @Override
        public void destroy() {
            events.add("destroyed");
        }
    }

    static class AsyncEvents {
        @Bean
        SimpleApplicationEventMulticaster applicationEventMulticaster() {
            final var multicaster = new SimpleApplicationEventMulticaster();
            multicaster.setTaskExecutor(task -> new Thread(task).start());
            return multicaster;
        }
    }

    @Tag("core")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "lazy-initialization=false",
                "lazy-initialization=true",
                "sources=io.quorumlog.spring.LifecycleIT$AsyncEvents"
            })
    void workersStartWhenReadyAndFinishBeforeOtherBeansClose(final String property) throws InterruptedException {
        final var context = start(Mailer.class, "spring.main." + property);
        assertEvents("ready", "started");
        context.close();
        assertEvents("finished", "destroyed");
        assertEquals("", command("XPENDING", queue, "workers", "-", "+", "9"));
    }

    static class Quitter {
        private final ConfigurableApplicationContext context;

        Quitter(final ConfigurableApplicationContext context) {
            this.context = context;
        }

        @JobListener(queues = "quit")
        void quit() {
            context.close();
        }
    }

    @Test
    void otherJobsAlsoFinishFirstIfAListenerClosesTheApplication() throws InterruptedException {
        final var context = start(Mailer.class, "spring.main.sources=" + Quitter.class.getName());
        assertEvents("ready", "started");
        command("XADD", "quit", "*", "a", "b");
        assertEvents("finished", "destroyed");
        assertTrue(context.isClosed());
    }

    static class Endless {
        @JobListener(queues = "${q}")
        void run(final Job job) throws InterruptedException {
            events.add("attempt " + job.attempt());
            new CountDownLatch(1).await();
        }
    }

    /** Spring's test framework pauses the contexts that it caches. */
    @Test
    void aPausedApplicationGivesItsJobBackAfterTheGracePeriod() throws InterruptedException {
        final var context = start(Endless.class, "quorumlog.grace-period=10ms");
        send(context, "1");
        assertEvents("attempt 1");
        context.pause();
        assertEquals("", command("XINFO", "CONSUMERS", queue, "workers"));
        context.restart();
        assertEvents("attempt 1");
    }

    @EnableAutoConfiguration
    static class Program {
        public static void main(final String[] arguments) {
            SpringApplication.run(Program.class, arguments);
        }

        @JobListener(queues = "${q}")
        void run(final int millis) throws InterruptedException {
            System.out.println("started");
            Thread.sleep(millis);
            System.out.println("finished");
        }
    }

    /** Like a connection pool, it closes only when the listener is about to return, which is over a timeout after the workers' end. */
    @EnableAutoConfiguration
    static class PoolUser implements DisposableBean {
        private final CompletableFuture<Boolean> closing = new CompletableFuture<>();
        private final CountDownLatch returned = new CountDownLatch(1);

        public static void main(final String[] arguments) {
            SpringApplication.run(PoolUser.class, arguments);
        }

        @JobListener(queues = "${q}")
        void run(final Job job) {
            System.out.println("started");
            // Unlike a sleep, a join does not notice the interrupt.
            final Executor later = CompletableFuture.delayedExecutor(3, TimeUnit.SECONDS);
            job.setResult("attempt "
                    + closing.thenApplyAsync(_ -> job.attempt(), later).join());
            returned.countDown();
        }

        @Override
        public void destroy() throws InterruptedException {
            closing.complete(true);
            returned.await();
        }
    }

    @Test
    void aJobThatAPoolWaitsForAtShutdownIsRenewedAndReported() throws Exception {
        final String[] properties = {
            "quorumlog.grace-period=0s",
            "quorumlog.queues.${q}.tracked=true",
            "quorumlog.queues.${q}.timeout=2s",
            "logging.level.io.quorumlog.jobs=warn"
        };
        final Process process = launchProcess(PoolUser.class, System.getProperty("java.class.path"), properties);
        final Jobs jobs = start(Automatic.class, properties).getBean(Jobs.class);
        final JobHandle handle = jobs.queue(queue).submit(Map.of());
        try (BufferedReader output = process.inputReader(UTF_8)) {
            assertEquals("started", output.readLine());
            jobs.worker(jobs.queue(queue)).start(job -> job.setResult("another worker"));
            process.toHandle().destroy();
            assertLinesMatch(
                    List.of(".* is canceled, .*", ".* is renewed while this process lives", ".* counts as done"),
                    output.lines().toList());
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertEquals("attempt 1", handle.status().result());
    }

    /** Its thread keeps the JVM running, as a web server does. */
    static class Server implements DisposableBean {
        Server() {
            new Thread(new CompletableFuture<Boolean>()::join).start();
        }

        @Override
        public void destroy() {
            System.out.println("destroyed");
        }
    }

    @Test
    void aProcessWhoseWorkerHasFailedClosesItsBeansAndExitsWithStatus1() throws Exception {
        command("XADD", queue, "*", "data", "0");
        final Process process = launchProcess(
                Program.class, System.getProperty("java.class.path"), "spring.main.sources=" + Server.class.getName());
        try (BufferedReader output = process.inputReader(UTF_8)) {
            assertEquals("started", output.readLine());
            command("DEL", queue);
            assertTrue(process.waitFor(90, TimeUnit.SECONDS));
            assertEquals(1, process.exitValue());
            assertTrue(output.lines().anyMatch("destroyed"::equals));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private Process launchProcess(final Class<?> program, final String classes, final String... properties)
            throws IOException {
        final var builder = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes,
                program.getName());
        builder.command().addAll(arguments(properties));
        return builder.redirectErrorStream(true).start();
    }

    @Test
    void withoutTheOptionalLibrariesAProcessRunsUntilSigtermAndFinishesItsJob() throws Exception {
        final String classes = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> !jar.matches(
                        ".*/(spring-boot-(health|actuator|micrometer|jackson)|micrometer-(core|jakarta))[^/]*jar"))
                .filter(jar -> !jar.matches(".*/spring-(tx|jdbc|orm)-[^/]*jar"))
                .collect(Collectors.joining(File.pathSeparator));
        assertNotEquals(System.getProperty("java.class.path"), classes);
        command("XADD", queue, "*", "data", "2000");
        final Process process = launchProcess(Program.class, classes);
        try (BufferedReader output = process.inputReader(UTF_8)) {
            assertEquals("started", output.readLine());
            process.toHandle().destroy();
            assertEquals(List.of("finished"), output.lines().toList());
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertEquals("", command("XPENDING", queue, "workers", "-", "+", "9"));
    }
}
