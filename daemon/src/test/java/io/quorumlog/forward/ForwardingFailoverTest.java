package io.quorumlog.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.table.TableLimits;
import java.util.Collections;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Ends the leader's term at each moment of a pipeline. The replies must be those of an undisturbed leader. */
final class ForwardingFailoverTest {
    private static final int MESSAGES = 2100;
    private static final String IDS =
            IntStream.rangeClosed(1, MESSAGES).mapToObj(i -> " " + i).collect(Collectors.joining());
    private static final int MAX_MOMENTS = 12;

    enum Fault {
        KILL,
        ISOLATE_OWN_NODE,
        TRANSFER_TO_OWN_NODE
    }

    enum Work {
        /** The first XACK and XDEL change nothing, unless they run again after their successors. */
        PIPELINE(
                0,
                "XDEL s 1;XACK s g 1;XADD s 1 f v;XADD t 1 f w;XREADGROUP GROUP g c STREAMS s t > >;XLEN s;XADD s 1 f v;"
                        + "MULTI;XADD s 2 f v;XRANGE s - +;XINFO GROUPS s;EXEC;XAUTOCLAIM s g d 0 -;DEL t;WAIT 0 0"),
        CLAIM(MESSAGES, "XCLAIM s g d 0" + IDS),
        HISTORY(MESSAGES, "XREADGROUP GROUP g c STREAMS s t 0 >"),
        REMOVAL(MESSAGES, "XACK s g" + IDS + ";XDEL s" + IDS.substring(0, 400).stripTrailing());

        final int messages;
        final String requests;

        Work(final int messages, final String requests) {
            this.messages = messages;
            this.requests = requests;
        }
    }

    private static ScriptedCluster prepare(final Work work) {
        final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 20, id -> TableLimits.DEFAULT).forwarding();
        final ScriptedCluster.Member leader = cluster.awaitAllFollow();
        leader.ask("XGROUP CREATE s g 0 MKSTREAM", "XGROUP CREATE t g 0 MKSTREAM");
        leader.ask(IntStream.rangeClosed(1, work.messages)
                .mapToObj(i -> "XADD s " + i + " f v")
                .toArray(String[]::new));
        leader.ask(Collections.nCopies(3, "XREADGROUP GROUP g c STREAMS s >").toArray(String[]::new));
        return cluster;
    }

    /** The replies without that of WAIT, and the delivery counts. */
    private static String outcome(final ReplicaClient client, final Work work) {
        client.await();
        final String replies = client.replies();
        return (work == Work.PIPELINE ? replies.replaceFirst(":\\d$", "") : replies)
                + client.ask("XPENDING s g - + 9999", "XLEN s").replaceAll("([cd]) :\\d+", "$1");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void clientsDoNotNotice(final Work work) {
        final ScriptedCluster calm = prepare(work);
        final ReplicaClient reference = calm.awaitAllFollow().client;
        final long startMs = calm.wallMs();
        reference.send(work.requests.split(";", -1));
        reference.await();
        final int durationMs = (int) (calm.wallMs() - startMs) + 4;
        final String expected = outcome(reference, work);
        for (final Fault fault : Fault.values()) {
            for (int ms = 0; ms < durationMs; ms += work == Work.PIPELINE ? 1 : 1 + durationMs / MAX_MOMENTS) {
                assertEquals(expected, run(work, fault, ms), fault + " after " + ms + " ms");
            }
        }
    }

    private static String run(final Work work, final Fault fault, final int afterMs) {
        final ScriptedCluster cluster = prepare(work);
        final ScriptedCluster.Member leader = cluster.awaitAllFollow();
        final ScriptedCluster.Member origin = fault == Fault.ISOLATE_OWN_NODE
                ? leader
                : cluster.except(leader).get(1);
        origin.ask("DEL none");
        origin.client.send(work.requests.split(";", -1));
        cluster.run(afterMs);
        switch (fault) {
            case KILL -> cluster.kill(leader);
            case TRANSFER_TO_OWN_NODE -> assertEquals("+OK", leader.ask("TRANSFER " + origin.id));
            case ISOLATE_OWN_NODE -> {
                cluster.cutOff(leader);
                cluster.closeBrokenConnections();
                cluster.leader(cluster.except(leader));
                cluster.heal();
            }
        }
        return outcome(origin.client, work);
    }
}
