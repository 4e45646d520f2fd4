package io.quorumlog.tracked;

import static io.quorumlog.tracked.Replies.element;

import io.quorumlog.tracked.Replies.Fields;
import java.util.SplittableRandom;

/** A worker process. It prints each step as {@code EVENT JOB DETAIL}, so that the test knows them after a kill. */
final class ChaosWorker {
    static final String STARTED = "started";
    static final String REPORTING = "reporting";
    static final String CONFIRMED = "confirmed";

    private static final int LONGEST_RUN_MS = 10;
    private static final double FAILURE_RATE = 0.3;

    private final RetryingClient client;
    private final String name;
    private final SplittableRandom random;

    private ChaosWorker(String servers, int number, long seed) {
        client = new RetryingClient(servers, number);
        name = "worker-" + number;
        random = new SplittableRandom(seed);
    }

    /** The arguments are the servers, the worker's number and a seed. */
    public static void main(String[] arguments) throws InterruptedException {
        new ChaosWorker(arguments[0], Integer.parseInt(arguments[1]), Long.parseLong(arguments[2])).run();
    }

    private void run() throws InterruptedException {
        ProcessHandle test = ProcessHandle.current().parent().orElseThrow();
        while (test.isAlive()) {
            Object reply = client.call("XREADGROUP GROUP workers " + name + " COUNT 3 BLOCK 1000 STREAMS q >");
            for (Object message : Replies.delivered(reply)) {
                handle((String) element(message, 0), Replies.fields(element(message, 1)));
            }
        }
    }

    private void handle(String id, Fields fields) throws InterruptedException {
        print(STARTED, fields, fields.get("payload"));
        client.call("XJOBPROGRESS q workers " + name + " " + id + " halfway");
        Thread.sleep(random.nextInt(LONGEST_RUN_MS));
        if (random.nextDouble() < FAILURE_RATE) {
            client.call("XNACK q workers FAIL IDS 1 " + id + " DELAY 50 IFOWNER " + name);
            return;
        }
        String result = name + "/" + id;
        print(REPORTING, fields, result);
        Object count = client.call("XJOBDONE q workers " + id + " IFOWNER " + name + " RESULT " + result);
        if (count.equals(1L)) {
            print(CONFIRMED, fields, result);
        }
    }

    private static void print(String event, Fields fields, String detail) {
        System.out.println(event + " " + fields.job() + " " + detail);
    }
}
