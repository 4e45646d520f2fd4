package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Round trips and connections do not grow with queues or bursts. */
@Tag("slow")
final class CostRulesIT extends WiredScenarios {
    private static final int MANY = 100;

    private void assertFewRoundTrips(final String command) {
        final int trips = wire.roundTrips(command);
        assertTrue(wire.requests(command).size() >= MANY, command);
        assertTrue(trips < MANY / 2, command + " took " + trips + " round trips");
    }

    @Test
    void aWorkerStartsAndRecoversWithFewRoundTrips() {
        final List<String> queues =
                numbers(MANY).stream().map(n -> queue + "-" + n).toList();
        for (final String name : queues) {
            redis("XGROUP CREATE", name, "workers 0 MKSTREAM");
            redis("XGROUP POLICY", name, "workers REDELIVER", HOUR, "MAXDELIVER 5 DEADLETTER", dead);
        }
        redis("XADD", queues.get(MANY - 1), "* n a");
        wire.onDelivery(Wire.LOSE_REPLY);

        app.call("start", String.join(",", queues));
        app.await("result a DONE");
        app.call("close");

        List.of("XQUEUE", "XPENDING", "XGROUP").forEach(this::assertFewRoundTrips);
    }

    @Test
    void scheduledJobsAreListedWithFewRoundTrips() {
        declare("");
        final List<String> keys = numbers(MANY + 10);
        try (RespClient client = cluster().client(1)) {
            keys.forEach(key -> client.call("XADD", scheduled, "*", "job-at", "+1h", "job-key", key));
        }

        assertEquals(String.join(" ", keys), app.call("scheduled", queue).replaceAll("@\\d+", ""));
        assertFewRoundTrips("XRANGE");
    }

    @Test
    void burstsShareFewConnections() {
        declare("");
        wire.always("XADD", node -> {
            Thread.sleep(language == Language.JAVASCRIPT ? 0 : 100); // Its sends share one connection.
            return node.call();
        });

        // After a stall of the machine, a client rightly opens new connections.
        ProcessCluster.untilTrue("three bursts on the same connections", () -> {
            app.call("connect", HOUR);
            final int before = wire.connections();
            numbers(3).forEach(round -> app.call("burst", queue, 200));
            return wire.connections() - before <= 41;
        });
    }

    @Test
    void aBurstOpensFewConnectionsAtOnce() {
        declare("");
        final AtomicInteger greetings = new AtomicInteger();
        final AtomicInteger most = new AtomicInteger();
        wire.always("STATUS", node -> {
            most.accumulateAndGet(greetings.incrementAndGet(), Math::max);
            Thread.sleep(300);
            greetings.decrementAndGet();
            return node.call();
        });
        app.call("send", queue, "n=a");

        app.call("burst", queue, 200);

        // Besides the four new connections, a few open ones may ask for the members.
        assertTrue(most.get() < 16, most + " greetings at once");
    }

    @Test
    void sendsThatWaitHoldUpNoWorker() {
        final Wire.Gate gate = new Wire.Gate();
        work("", "");
        app.call("declare", other);
        wire.always("XADD", node -> gate.pass(node.call()));
        app.begin("burst", other, MANY);
        gate.awaitReached();

        running("a", "wait");
        wire.awaitMore("XCLAIM", 1);
        app.tell("a", "return");
        awaitPending();
        gate.open();

        app.reply("ok");
        assertEquals((long) MANY, redis("XLEN", other));
    }
}
