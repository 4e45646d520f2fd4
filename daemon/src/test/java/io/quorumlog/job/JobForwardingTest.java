package io.quorumlog.job;

import static io.quorumlog.transaction.StreamTransactionTest.each;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.metrics.MetricSamples;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tracked jobs through a follower. */
class JobForwardingTest {
    /** The share of tracked jobs holds 256. */
    private static final TableLimits LIMITS = TableLimits.DEFAULT.withTableBytes(64 << 10);

    private static ScriptedCluster start() {
        final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 18, id -> LIMITS).forwarding();
        final Member leader = cluster.awaitAllFollow();
        leader.ask(TrackedQueueFixture.plainQueue("q"));
        assertEquals("+OK", cluster.except(leader).get(0).ask(TrackedQueueFixture.setting("q")));
        return cluster;
    }

    /** If a request ran twice, its own reply or a later one would differ. */
    private static String[] pipeline(final Member member) {
        member.ask("XJOBADD q a FIELDS f v");
        final ParsedReply delivery =
                ParsedReply.ask(member.client, TrackedQueueFixture.READ).get(0);
        final String id = delivery.at(0).at(1).at(0).at(0).text();
        for (int i = 0; i < 3; i++) {
            member.ask("XJOBADD q d REPLACE FIELDS", TrackedQueueFixture.READ);
        }
        member.ask("XJOBADD q d REPLACE FIELDS");
        return new String[] {
            "XJOBADD q a FIELDS",
            "XJOBCANCEL q key:b",
            "XJOBCANCEL q key:d EARLIER ready running",
            "XJOBPROGRESS q g c " + id + " half",
            "XJOBGET q key:a",
            "XJOBDONE q g " + id + " RESULT r",
            "XJOBADD q b FIELDS f old",
            "XJOBADD q b REPLACE AT +1h FIELDS f new",
            "XJOBRETRY q key:b",
            "MULTI",
            "XJOBADD q c FIELDS",
            "XJOBGET q FULL key:a key:c",
            "XJOBLIST q 0 9",
            "XJOBCANCEL q key:c",
            "EXEC",
            "XJOBCANCEL q key:b",
            "XJOBLIST q 0 99 " + TrackedQueueFixture.ALL_STATES
        };
    }

    private static String withoutTimes(final String replies) {
        return replies.replaceAll("\\d{13,}(-\\d+)?", "TIME");
    }

    /** A new leader does not know when a running attempt has started, which also shortens the maps. */
    private static String withoutStarts(final String replies) {
        return replies.replaceAll(" \\$7 started :TIME| \\$11 job-started \\$13 TIME", "")
                .replaceAll("\\*1[46] ", "* ");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void followerAnswersLikeTheLeader(final int protocol) {
        final Member leader = start().awaitAllFollow();
        final ScriptedCluster cluster = start();
        final Member follower = cluster.except(cluster.awaitAllFollow()).get(0);
        final String expected = answers(leader, protocol);
        assertTrue(expected.contains("half") && expected.contains("field:f $3 new"), expected);
        assertEquals(expected, answers(follower, protocol));

        cluster.awaitAllFollow();
        cluster.members.forEach(member -> assertEquals(7, MetricSamples.value(member.replica, "tracked_jobs")));
    }

    private static String answers(final Member member, final int protocol) {
        final String[] requests = pipeline(member);
        member.ask("HELLO " + protocol);
        return withoutTimes(member.ask(requests));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientDoesNotNoticeAFailoverAtAnyMoment(final boolean isKilled) {
        final String expected = withoutStarts(answers(start().awaitAllFollow(), 2));
        boolean wasBusy = true;
        for (int ms = 0; wasBusy; ms++) {
            final ScriptedCluster cluster = start();
            final Member leader = cluster.awaitAllFollow();
            final Member follower = cluster.except(leader).get(1);
            follower.client.send(pipeline(follower));
            cluster.run(ms);
            wasBusy = follower.client.isBusy();
            if (isKilled) {
                cluster.kill(leader);
            } else {
                assertEquals("+OK", leader.ask("TRANSFER " + follower.id));
            }
            assertEquals(expected, withoutStarts(withoutTimes(follower.ask())), "after " + ms + " ms");
        }
    }

    @Tag("slow")
    @Test
    void newLeaderMakesRoomForForwardedSubmissions() {
        final ScriptedCluster cluster = start();
        final Member old = cluster.awaitAllFollow();
        old.ask(each(200, i -> "XJOBADD q old" + i + " FIELDS"));
        old.ask(each(200, i -> "XJOBCANCEL q key:old" + i));
        cluster.run(11_000);
        cluster.kill(old);
        final Member follower =
                cluster.except(old, cluster.leader(cluster.except(old))).get(0);

        final List<ParsedReply> replies =
                ParsedReply.ask(follower.client, each(300, i -> "XJOBADD q new" + i + " FIELDS"));
        replies.subList(0, 240).forEach(reply -> assertEquals("1", reply.at(0).text()));
        TrackedQueueFixture.assertError("OOM", "table-bytes", replies.get(299));
    }

    @Tag("slow")
    @Test
    void reelectedLeaderEvictsNothingForASubmissionOfItsEarlierTerm() {
        final ScriptedCluster cluster = start();
        final Member first = cluster.awaitAllFollow();
        final Member second = cluster.except(first).get(0);
        first.ask(each(256, i -> "XJOBADD q k" + i + " FIELDS"));
        final ReplicaClient producer = first.connect();
        producer.send("XJOBADD q new FIELDS");
        assertEquals("+OK", first.ask("TRANSFER " + second.id));
        producer.await();

        second.ask(each(100, i -> "XJOBCANCEL q key:k" + i));
        second.ask("XTRIM q MAXLEN 0", "ERASE CHECK");
        cluster.run(11_000);
        assertEquals("+OK", second.ask("TRANSFER " + first.id));
        cluster.run(1000);
        assertEquals(":100", first.ask("XLEN q:out"));
    }

    @Test
    void laggingFollowerDoesNotCallANewJobUnknown() {
        final ScriptedCluster cluster = start();
        final Member leader = cluster.awaitAllFollow();
        final Member follower = cluster.except(leader).get(0);
        follower.losesEntries = true;
        leader.ask("XJOBADD q k FIELDS");
        follower.client.send("XJOBGET q key:k");
        cluster.run(50);
        follower.losesEntries = false;
        assertEquals(leader.ask("XJOBGET q key:k"), follower.ask());
    }

    @Test
    void uncommittedJobIsNeitherShownNorAHolder() {
        final ScriptedCluster cluster = start();
        final Member old = cluster.awaitAllFollow();
        cluster.cutOff(old);
        final List<ReplicaClient> clients = List.of(old.connect(), old.connect(), old.connect());
        clients.get(0).send("XJOBADD q k FIELDS f lost");
        clients.get(1).send("XJOBADD q k FIELDS f lost");
        clients.get(2).send("XJOBGET q key:k");
        cluster.run(50);
        clients.forEach(client -> assertEquals("", client.replies()));

        final Member leader = cluster.leader(cluster.except(old));
        assertTrue(leader.ask("XJOBADD q k FIELDS f kept").startsWith("*2 :1 "));
        cluster.heal();
        cluster.awaitAllFollow();
        assertTrue(old.ask("XJOBGET q FULL key:k").endsWith("kept"));
        assertEquals(64, MetricSamples.value(old.replica, "tracked_jobs_bytes"));
    }
}
