package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real Celery workers on the installed package. The comments name reports on Celery's Redis and SQS transports. */
@Tag("slow")
final class CeleryIT extends Scenarios {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(3, cluster -> {
        cluster.setting("election-timeout-ms", 1500).startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    private int timeout = HOUR;
    private String python = "python";
    private String settings = "";
    private String queueOptions = "";

    @Override
    ProcessCluster cluster() {
        return SHARED.get();
    }

    private Driver celery(final String... arguments) {
        final ProcessBuilder builder = Language.PYTHON.installed(python + "/bin/python", "celery_app.py");
        builder.command().addAll(List.of(arguments));
        return launch(
                "celery",
                builder,
                Map.of(
                        "SERVERS",
                        cluster().servers(),
                        "QUEUE",
                        queue,
                        "TIMEOUT_MS",
                        "" + timeout,
                        "QUEUE_OPTIONS",
                        queueOptions,
                        "SETTINGS",
                        settings));
    }

    private Driver worker(final String pool, final int concurrency) {
        return celery(
                "--quiet", "worker", "--without-mingle", "-P", pool, "-c", "" + concurrency, "-Q", queue + "," + other);
    }

    private void usePriorities() {
        settings = "'broker_transport_options': {'servers': '%s', 'priorities': 'lower-first'}"
                .formatted(cluster().servers());
    }

    private static List<String> started(final Driver... workers) {
        return Stream.of(workers)
                .flatMap(worker -> worker.lines("start").stream())
                .sorted()
                .toList();
    }

    private static void stop(final Driver worker) {
        worker.signal("TERM");
        assertEquals(0, worker.exit());
    }

    private void assertAdded(final int count) {
        assertFinds("entries-added, " + count + ",", redis("XINFO STREAM", queue));
    }

    /** Also kombu#1125: failed tasks kept their places in the prefetch. */
    @ParameterizedTest
    @ValueSource(strings = {"prefork", "threads", "solo"})
    void tasksSucceedFailRetryAndAreRejected(final String pool) {
        final Driver worker = worker(pool, 1);
        final Driver app = celery();
        app.call("[late.delay('f', 'fail') for _ in range(5)]");
        app.call("late.delay('r', 'reject'), late.delay('q', 'requeue'), app.send_task('unknown')");
        assertEquals("a", app.call("early.delay('a', 'retry').get(60, interval=0.05)"));
        assertEquals("b", app.call("(late.s('b') | late.s().set(queue=QUEUE + '-other'))().get(60, interval=0.05)"));
        awaitDeadLettersWithoutBackoff(3);
        assertEquals(Collections.nCopies(3, "Celery has rejected the task"), values(dead, "dead-letter-reason"));
        awaitPending();
        assertEquals("aabbfffffqqqr", String.join("", started(worker)));
        final int least = pool.equals("prefork") ? 30_000 : HOUR;
        assertFinds("redeliver, " + least + ", .*" + other + ":dead", redis("XINFO CONFIG", other, "workers"));
    }

    /** In celery#3802, #4002 and #9492, a shutdown doubled tasks. In #8875, it hid them until their timeout. */
    @ParameterizedTest
    @ValueSource(strings = {"prefork", "threads", "solo"})
    void aWarmShutdownFinishesTheRunningTaskAndTakesNoOther(final String pool) {
        celery().call("late.delay('a', 'wait'), [early.delay(n) for n in range(5)]");
        final Driver worker = worker(pool, 1);
        worker.await("start a");
        worker.signal("TERM");
        worker.await("worker: Warm shutdown");
        worker.tell("a", "");
        assertEquals(0, worker.exit());
        assertEquals(List.of("a"), started(worker));
        assertEquals(List.of(), pending());
        assertFinds("lag, 5", redis("XINFO GROUPS", queue));
        assertEquals(0, consumers());
        assertAdded(6);
    }

    /** As in kombu#2049. */
    @ParameterizedTest
    @ValueSource(strings = {"python", "python-celery54"})
    void aColdShutdownGivesBackTheRunningTask(final String environment) {
        python = environment;
        final Driver worker = worker("prefork", 1);
        celery().call("late.delay('a', 'wait'), late.delay('b')");
        worker.await("start a");
        worker.signal("QUIT");
        worker.exit();
        assertEquals(List.of("/0"), pending());
        assertAdded(2);
    }

    /** This also runs the oldest supported redis-py, and a worker that has only a URL, against real nodes. */
    @ParameterizedTest
    @CsvSource({"python-redis4, wait", "python-redis4, spin", "python-celery54, spin", "python-celery55, spin"})
    void underGeventAColdShutdownGivesBackTheRunningTasks(final String environment, final String step) {
        python = environment;
        final Driver app = celery();
        app.call("late.delay('done'), late.delay('a', 'wait')");
        settings = "'broker_transport': None, 'broker_transport_options': {}";
        final String url =
                "quorumlog.celery.Transport+redis://" + cluster().servers().replaceFirst(",", "?servers=");
        final Driver worker = celery("--quiet", "-b", url, "worker", "--without-mingle", "-P", "gevent", "-c", "2");
        worker.await("start a");
        app.call("late.delay('b', '%s')".formatted(step));
        worker.await("start b");
        worker.signal("QUIT");
        worker.exit();
        assertEquals(List.of("/0", "/0"), pending());
        assertEquals(List.of("done"), worker.lines("end"));
        assertEquals(0, worker.logged("Unrecoverable error"));
        assertAdded(3);
    }

    /** Otherwise, a task without acks_late would run again if its worker were killed. */
    @ParameterizedTest
    @ValueSource(strings = {"prefork", "solo"})
    void aRunningTaskDelaysNoAcknowledgment(final String pool) {
        celery().call("late.delay('a'), early.delay('b', 'wait'), late.delay('c')");
        worker(pool, 1).await("start b");
        awaitPending();
    }

    /** In celery#5935 and kombu#337, a task or a countdown that outlasted the timeout ran twice. */
    @Test
    void tasksAreRenewedUntilTheirWorkersAreKilled() {
        timeout = 3000;
        final Driver app = celery();
        final List<Driver> busy = Stream.of("prefork", "threads", "solo")
                .map(pool -> worker(pool, 1))
                .toList();
        app.call("[late.delay(n, 'wait') for n in range(3)]");
        busy.forEach(worker -> worker.await("start"));
        awaitEquals(3, () -> pending().size());
        final List<String> owners = pending();
        final Driver idle = worker("threads", 3);
        app.call("late.apply_async(['later'], countdown=2 * TIMEOUT)");
        idle.await("end later");
        awaitEquals(owners, this::pending);
        assertEquals(List.of("later"), started(idle));
        busy.forEach(Driver::kill);
        numbers(3).forEach(name -> idle.tell(name, ""));
        awaitPending();
        assertEquals(List.of("0", "1", "2", "later"), started(idle));
    }

    @Test
    void aTaskThatCrashesItsWorkerIsTheOnlyDeadLetter() {
        timeout = 1000;
        celery().call("late.delay('crasher', 'crash'), late.delay('running', 'slow'), late.delay('next', 'slow')");
        while (!isDrained()) {
            awaitAllTimedOut();
            final Driver worker = worker("threads", 2);
            ProcessCluster.untilTrue("a crash or the last task", () -> !worker.process.isAlive() || isDrained());
        }
        assertEquals(1L, redis("XLEN", dead));
        assertFinds("crasher", values(dead, "data"));
    }

    @Test
    void underALimitAnOutageEndsATaskAndGivesItBack() {
        timeout = 3000;
        queueOptions = "'max_in_flight': 2";
        celery().call("late.delay('a', 'wait'), late.delay('next')");
        final Driver worker = worker("prefork", 1);
        worker.await("start a");
        final ProcessHandle child = worker.process.children().findAny().orElseThrow();
        redis("XGROUP PAUSE", queue, "workers");
        cluster().killAll();
        try {
            awaitEquals(false, child::isAlive);
        } finally {
            cluster().startAll();
        }
        awaitPending("/0");
        assertEquals(List.of("a"), started(worker));

        redis("XACK", queue, "workers", ((List<?>) redis("XPENDING", queue, "workers")).get(1));
        redis("XGROUP RESUME", queue, "workers");
        worker.await("end next");
    }

    @Test
    void underALimitALostTaskEndsBeforeItRunsAgain() {
        queueOptions = "'max_in_flight': 2";
        celery().call("late.delay('a', 'clean up')");
        final Driver worker = worker("prefork", 2);
        worker.await("start a");
        final Object id = ((List<?>) redis("XPENDING", queue, "workers")).get(1);
        redis("XCLAIM", queue, "workers thief 0", id);
        worker.await("cleaning a");
        redis("XNACK", queue, "workers SILENT IDS 1", id);
        worker.await("start a", 2);
        assertEquals(List.of("a"), worker.lines("end"));
    }

    @Test
    void aLostChildFollowsCelerysRules() {
        final Driver worker = worker("prefork", 2);
        final Driver app = celery();
        app.call("insistent.delay('a', 'die')");
        app.fails("WorkerLostError", "late.delay('b', 'die').get(60)");
        awaitDeadLettersWithoutBackoff(1);
        awaitPending();
        assertEquals(List.of("a", "a", "a", "b"), started(worker));
    }

    @Test
    void aWorkerReplacesAChildThatIsKilledWhileIdle() {
        final Driver worker = worker("prefork", 1);
        final Driver app = celery();
        app.call("late.delay('a').get(60)");
        awaitPending();
        final ProcessHandle child = worker.process.children().findAny().orElseThrow();
        child.destroyForcibly();
        awaitEquals(false, child::isAlive);
        assertEquals("b", app.call("late.delay('b').get(30)"));
    }

    @Test
    void dueTasksDoNotPileUpInOneWorker() {
        celery().call("[late.apply_async([n, 'wait'], countdown=0.1) for n in range(20)]");
        final Driver first = worker("solo", 1);
        first.await("start");
        worker("threads", 20).await("start", 19);
        assertEquals(List.of("0"), started(first));
    }

    /** Also kombu#1835: a shutdown hid a task that waited for its countdown. */
    @Test
    void etasWaitInTheClusterUntilAPurge() {
        final Driver worker = worker("solo", 1);
        final Driver app = celery();
        app.call("late.apply_async(['naive'], eta=datetime(2100, 1, 1))");
        app.call("late.apply_async(['zoned'], eta=datetime(2100, 1, 2, 9, tzinfo=app.timezone))");
        app.call("late.apply_async(['hour'], countdown=3600)");
        app.call("late.apply_async(['past'], eta=datetime(1999, 1, 1)).get(60)");
        stop(worker);
        assertEquals(List.of(), pending());
        for (final String time : List.of("2100-01-01T00:00:00Z", "2100-01-02T00:00:00Z")) {
            assertFinds(", " + Instant.parse(time).toEpochMilli(), redis("XINFO SCHEDULED", scheduled, 10));
        }
        final String released = add("released", "nothing");
        redis("XREADGROUP GROUP workers c STREAMS", queue, ">");
        redis("XNACK", queue, "workers SILENT IDS 1", released);
        app.call("late.delay('ready')");
        assertFinds("^5 messages", celery("purge", "-f").await("Purged"));
        assertEquals(0L, redis("XLEN", scheduled));
        celery("beat");
        assertEquals(
                List.of("tick", "tick"), worker("solo", 1).await("start", 2).subList(0, 2));
        assertEquals(0L, redis("XLEN", dead));
    }

    /** In kombu#2421, such a message ended every worker. */
    @Test
    void malformedMessagesBecomeDeadLetters() {
        final Driver app = celery();
        app.call("late.delay('a')");
        final String task = values(queue, "data").get(0).replace(" ", "");
        redis("XDEL", queue, add("deleted", "nothing"));
        add("foreign", "nothing");
        for (final String data : List.of("text", "{}", task.replace("\"id\"", "\"other\""))) {
            redis("XADD", queue, "* data", data);
        }
        app.call("late.delay('b')");
        assertEquals(List.of("a", "b"), worker("prefork", 1).await("end", 2));
        awaitEquals(4L, () -> redis("XLEN", dead));
    }

    @Test
    void prioritiesAndWrongRoutesLoseNoTask() {
        final Driver app = celery();
        app.call("[late.apply_async([n], priority=n) for n in (5, 0, 9)]");
        assertEquals(1, app.logged("UserWarning: quorumlog ignores a task's priority"));
        final Driver worker = worker("prefork", 1);
        app.fails("no queue is bound", "late.apply_async(['lost'], exchange='nowhere', routing_key='k')");
        assertEquals(List.of("5", "0", "9"), worker.await("end", 3));
        stop(worker);
        assertAdded(3);
    }

    @Test
    void aTaskReachesAStepAndAQueueThatOnlyOneSideKnows() {
        final String binding = "'task_queues': {'%s': {'exchange': '%s', 'routing_key': 'paid'}}";
        usePriorities();
        final Driver app = celery();
        app.call("late.apply_async(['stray'], priority=6)");
        settings = binding.formatted(queue, queue + "-events");
        final Driver first = celery("--quiet", "worker", "--without-mingle", "-P", "solo", "-Q", queue);
        settings = binding.formatted(other, queue + "-events");
        final Driver second = celery("--quiet", "worker", "--without-mingle", "-P", "solo", "-Q", other);
        first.await("end stray");
        second.await("ready");
        app.call("late.apply_async(['both'], exchange=QUEUE + '-events', routing_key='paid')");
        first.await("end both");
        second.await("end both");
        assertEquals(List.of("both", "both", "stray"), started(first, second));
        awaitEquals(0L, () -> redis("XLEN", queue + ":priority-6"));
    }

    /** In kombu#2026, a task that was given back became the most urgent. */
    @Test
    void tasksKeepTheirStepsUntilAPurge() {
        usePriorities();
        final Driver app = celery();
        app.call("late.apply_async(['low', 'wait'], priority=9), late.apply_async(['bad', 'reject'], priority=6)");
        app.call("late.apply_async(['later'], priority=3, countdown=3600), late.delay('urgent')");
        final Driver worker = worker("prefork", 1);
        assertEquals(List.of("urgent", "bad", "low"), worker.await("start", 3));
        worker.signal("QUIT");
        worker.exit();
        assertEquals(1L, redis("XLEN", queue + ":priority-6:dead"));
        assertFinds("ready, 1,", redis("XINFO WAITING", queue + ":priority-9", "workers FULL"));
        app.call("late.delay('ready')");
        assertEquals("3", app.call("app.control.purge()"));
        assertEquals(0L, redis("XLEN", queue + ":priority-3:scheduled"));
    }

    @Test
    void underGeventTasksKeepTheOrderOfTheirStepsThroughAKilledLeader() {
        python = "python-redis4";
        usePriorities();
        celery().call("[late.apply_async([n, 'wait'], priority=3 * n) for n in (3, 2, 1, 0)]");
        final Driver worker = worker("gevent", 1);
        worker.tell("0", "");
        worker.await("start 1");
        final int leader = cluster().awaitLeader();
        cluster().kill(leader);
        try {
            Stream.of("1", "2", "3").forEach(name -> worker.tell(name, ""));
            assertEquals(numbers(4), worker.await("end", 4));
        } finally {
            cluster().start(leader);
        }
    }

    /** In kombu#294, each caller left a queue of replies behind. */
    @Test
    void remoteControlGrowsAPoolRevokesTasksAndStopsAWorker() {
        final Driver first = worker("prefork", 1);
        final Driver app = celery();
        app.call("[late.apply_async([name, 'wait'], task_id=QUEUE + name) for name in 'abc'], late.delay('d')");
        first.await("start a");
        app.call("app.control.revoke(QUEUE + 'c'), app.control.pool_grow()");
        first.await("start b");

        // It has missed the command, and learns of the revoked task from the first worker.
        final Driver second = celery("--quiet", "worker", "-P", "solo", "-n", "second@host");
        assertEquals("d", second.await("start"));
        app.call("app.control.revoke([QUEUE + 'a', QUEUE + 'b'], terminate=True)");
        awaitPending();
        app.call("app.control.shutdown(destination=['second@host'])");
        assertEquals(0, second.exit());
        assertFinds("pong", app.call("app.control.ping(timeout=60, limit=1)"));
        assertEquals(3, ((List<?>) redis("KEYS *celery*")).size());
    }

    @Test
    void aChildWaitsWithItsSuccessorUntilTheClusterIsBackOrItsWorkerStops() {
        timeout = 3000;
        celery().call("[(late.si(name, 'wait') | late.si(name * 2))() for name in 'ab']");
        settings = "'broker_transport_options': {'servers': '%s', 'timeout': 1}"
                .formatted(cluster().servers());
        final Driver patient = worker("prefork", 1);
        patient.await("start a");
        final Driver stopping = worker("prefork", 1);
        stopping.await("start b");
        cluster().killAll();
        try {
            for (final Driver worker : List.of(patient, stopping)) {
                worker.tell("a", "");
                worker.tell("b", "");
                ProcessCluster.untilTrue("a waiting send", () -> worker.logged("until the cluster is back") > 0);
            }
            stop(stopping);
        } finally {
            cluster().startAll();
        }
        patient.await("end bb");
        awaitEquals(List.of("a", "aa", "b", "bb"), () -> started(patient));
    }

    /** A worker would add a permanent queue for each producer's results. */
    @Test
    void rpcIsRefused() {
        celery().call("late.delay('a')");
        settings = "'result_backend': 'rpc://'";
        final Driver worker = worker("solo", 1);
        celery().fails("rpc:// do not work", "late.delay('b')");
        assertNotEquals(0, worker.exit());
        assertEquals(1, worker.logged("rpc:// do not work"));
        assertEquals(List.of(), started(worker));
        assertAdded(1);
    }

    /** In kombu#113, tasks vanished after a key was deleted. */
    @Test
    void aDeletedQueueEndsItsWorkerAndFailsItsProducer() {
        final Driver worker = worker("threads", 1);
        final Driver app = celery();
        app.call("late.delay('a').get(60)");
        redis("DEL", queue);
        app.fails("nothing was added", "late.delay('b')");
        assertNotEquals(0, worker.exit());
        assertEquals(1, worker.logged("Unrecoverable error"));
    }

    /** In celery#8030 and #1789, a worker stopped reading or lost tasks after it had reconnected. */
    @Test
    void everyTaskRunsOnceThroughAKilledLeaderAndARestart() {
        final Driver[] workers = {worker("prefork", 2), worker("threads", 1), worker("solo", 1)};
        final Driver app = celery();
        Stream.of(workers).forEach(worker -> worker.await("ready"));
        final String send = "[(early, late)[n %% 2].apply_async([n, 'retry'], countdown=n %% 3) for n in range(%s)]";
        final int leader = cluster().awaitLeader();
        app.begin(send.formatted("150"));
        workers[0].await("start");
        cluster().kill(leader);
        app.reply("ok");
        cluster().killAll();
        app.begin(send.formatted("150, 200"));
        cluster().startAll();
        app.reply("ok");
        ProcessCluster.untilTrue("all runs", () -> started(workers).size() >= 400);
        awaitPending();
        Stream.of(workers).parallel().forEach(CeleryIT::stop);
        assertEquals(
                numbers(200).stream()
                        .flatMap(name -> Stream.of(name, name))
                        .sorted()
                        .toList(),
                started(workers));
        assertAdded(400);
        assertEquals(0L, redis("XLEN", scheduled));
        assertEquals(0L, redis("XLEN", dead));
    }
}
