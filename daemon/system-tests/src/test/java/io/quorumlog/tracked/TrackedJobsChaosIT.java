package io.quorumlog.tracked;

import static io.quorumlog.tracked.Replies.element;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ClientProcess;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import io.quorumlog.tracked.Replies.Fields;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * While leaders and workers are killed, a submission is a duplicate exactly if its key is held, only a worker's report makes a
 * job done, and a repeated submission has one effect and one answer.
 */
@Tag("slow")
final class TrackedJobsChaosIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("chaos.rounds", 4);
    private static final int PRODUCERS = 4;
    private static final int WORKERS = 3;
    private static final int SUBMISSIONS_BETWEEN_KILLS = 150;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final JobHistory history = new JobHistory();
    private final ExecutorService threads = Executors.newFixedThreadPool(PRODUCERS);
    private final List<CompletableFuture<Void>> producers = new ArrayList<>();
    private final Deque<ClientProcess> workers = new ArrayDeque<>();
    private int startedWorkers;
    private volatile boolean isProducing = true;

    @AfterEach
    void stopClients() {
        isProducing = false;
        threads.shutdown();
        workers.forEach(ClientProcess::close);
    }

    @Test
    void eachJobEndsOnceWithItsNewestFields() {
        System.out.println("tracked jobs: -Dseed=" + SEED);
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RetryingClient client = new RetryingClient(cluster.servers(), 0)) {
            createQueue(client);
            startClients();
            for (int round = 0; round < ROUNDS; round++) {
                killWorkersAndLeader();
            }
            await("each kind of submission to meet each state", history::hasEachModeMetEachState);
            drain(client);

            System.out.println("tracked jobs: " + ROUNDS + " leader kills, " + (startedWorkers - WORKERS)
                    + " worker kills, " + history.check(client));
            for (int key = 0; key < ChaosProducer.KEYS; key++) {
                Object reply = client.call("XJOBADD q key-" + key + " IDMP last " + key + " FIELDS");
                assertEquals(1L, element(reply, 0), "key-" + key + " is held without a job");
            }
        }
    }

    private static void createQueue(RetryingClient client) {
        client.call("XGROUP CREATE q workers 0 MKSTREAM");
        client.call("XGROUP POLICY q workers REDELIVER 1000 MAXDELIVER 2 DEADLETTER q:dead");
        client.call("XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key");
        client.call("XCFGSET q JOBS workers q:scheduled q:outcomes");
        client.call("XCFGSET q IDMP-DURATION 86400");
        client.call("XGROUP CREATE order unused 0 MKSTREAM");
        client.call("XCFGSET order IDMP-DURATION 86400");
    }

    private void startClients() {
        while (workers.size() < WORKERS) {
            startWorker();
        }
        for (int number = 0; number < PRODUCERS; number++) {
            ChaosProducer producer = new ChaosProducer(cluster.servers(), number, random.split(), history);
            producers.add(CompletableFuture.runAsync(() -> produce(producer), threads));
        }
    }

    private void produce(ChaosProducer producer) {
        try (producer) {
            while (isProducing) {
                producer.step();
            }
        }
    }

    private void killWorkersAndLeader() {
        for (int i = 0; i < WORKERS; i++) {
            int target = history.size() + SUBMISSIONS_BETWEEN_KILLS;
            await("more submissions", () -> history.size() >= target);
            workers.element().awaitLine(1);
            killOldestWorker();
            startWorker();
        }
        int leader = cluster.awaitLeader();
        cluster.kill(leader);
        cluster.start(leader);
        cluster.awaitCommit(leader, cluster.figure(cluster.awaitAllCount(), "commit_index"));
    }

    private void startWorker() {
        String number = Integer.toString(startedWorkers++);
        ProcessBuilder builder = Version.TODAY.program(
                Path.of("target/test-classes"),
                ChaosWorker.class,
                cluster.servers(),
                number,
                Long.toString(random.nextLong()));
        workers.add(new ClientProcess(
                "worker " + number, builder, cluster.directory().resolve("worker-" + number)));
    }

    private void killOldestWorker() {
        try (ClientProcess worker = workers.remove()) {
            worker.kill();
            worker.lines().forEach(history::addWorkerLine);
        }
    }

    private void drain(RetryingClient client) {
        isProducing = false;
        producers.forEach(CompletableFuture::join);
        await("the queue to empty", () -> isEmpty(client));
        while (!workers.isEmpty()) {
            killOldestWorker();
        }
    }

    /** Asks only about plain messages, so that it does not depend on the states that are being tested. */
    private static boolean isEmpty(RetryingClient client) {
        List<?> replies = client.transact("XLEN q:scheduled", "XINFO WAITING q workers FULL");
        Fields group = Replies.fields(replies.get(1));
        return replies.get(0).equals(0L)
                && group.get("ready").equals("0")
                && group.get("pending").equals("0");
    }

    /** Fails as soon as a producer has. */
    private void await(String what, BooleanSupplier condition) {
        ProcessCluster.untilTrue(what, () -> {
            producers.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return condition.getAsBoolean();
        });
    }
}
