package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** ADD and REPLACE are checked against the addresses that nodes report for themselves. */
class MemberAddressesTest {
    private final ScriptedCluster cluster = new ScriptedCluster(3);

    /** Each of three members has the former addresses of the next. */
    private static final class Rotated implements MemberAddresses {
        @Override
        public String peerAddress(final int member) {
            return "peer:" + (member % 3 + 1);
        }

        @Override
        public String clientAddress(final int member) {
            return "client:" + (member % 3 + 1);
        }
    }

    private Member leader() {
        return cluster.leader(cluster.members);
    }

    private void assertReply(final String start, final String request) {
        final String reply = leader().ask(request);
        assertTrue(reply.startsWith(start), reply);
    }

    @ParameterizedTest
    @ValueSource(strings = {"# other:# other:9", "# peer:# client:9", "# client:# peer:#", "# peer.example:# client:#"})
    void runningVoterKeepsItsAddresses(final String arguments) {
        final long last = leader().log.lastIndex();

        for (final String id : List.of("1", "2", "3")) {
            assertReply("-ERR member " + id + " is running with the addresses", "ADD " + arguments.replace("#", id));
        }

        assertEquals(last, leader().log.lastIndex());
    }

    @Test
    void voterThatIsDownCanBeMoved() {
        final Member down = cluster.except(leader()).get(0);
        cluster.cutOff(down);
        leader().replica.onPeerConnection(down.id, false);

        assertReply(":", "ADD " + down.id + " other:1 other:2");
    }

    @ParameterizedTest
    @CsvSource({"1,2,3", "3,2,1", "2,1,3"})
    void swappedAddressesAreCorrectedInAnyOrder(final int first, final int second, final int third) {
        leader().ask("ADD 4 peer:4 client:4", "REMOVE 4");
        cluster.run(100);
        final Rotated rotated = new Rotated();
        for (final Member member : cluster.members) {
            cluster.cutOff(member);
            member.addresses = rotated;
            member.restart();
        }
        cluster.connect(cluster.members);

        for (final int id : List.of(first, second, third)) {
            assertReply(":", "ADD " + id + " " + rotated.peerAddress(id) + " " + rotated.clientAddress(id));
            final String status = leader().ask("STATUS");
            assertTrue(status.contains("member_" + id + ":peer=" + rotated.peerAddress(id)), status);
        }
    }

    @ParameterizedTest
    @CsvSource({"ADD,client:9", "ADD,other:4", "REPLACE 3,client:9"})
    void learnerWithAWrongClientAddressVotesOnlyAfterTheCorrection(final String command, final String wrong) {
        cluster.newNode();
        assertReply(":", command + " 4 peer:4 " + wrong);
        cluster.connect(cluster.members);
        cluster.run(1000);
        assertTrue(leader().ask("STATUS").contains(",promotion_blocked=addresses,role=learner"));

        assertReply(":", command + " 4 peer:4 client:4");

        cluster.await("the promotion", () -> leader().log.membership().isVoter(4));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PEER.:4 client:4", "peer.example:4 client.example:4", "192.0.2.1:4 192.0.2.2:4"})
    void newMemberMayBeNamedInAnotherForm(final String addresses) {
        cluster.newNode();
        assertReply(":", "ADD 4 " + addresses);
        cluster.connect(cluster.members);

        cluster.await("the promotion", () -> leader().log.membership().isVoter(4));
        assertReply(":", "ADD 4 " + addresses);
    }
}
