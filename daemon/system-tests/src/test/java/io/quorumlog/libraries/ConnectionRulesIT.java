package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The rules of docs/internals/job-libraries.md for finding the leader. */
@Tag("slow")
final class ConnectionRulesIT extends WiredScenarios {
    private static final int SHORT_TIMEOUT = 1500;

    private FakeMember a;
    private FakeMember b;
    private FakeMember c;

    @BeforeEach
    void formCluster() throws IOException {
        a = new FakeMember(1, cluster().clientPort(1));
        b = new FakeMember(2, cluster().clientPort(1));
        c = new FakeMember(3, cluster().clientPort(1));
        List.of(a, b, c).forEach(member -> member.names(a, 1).lists(0, a, b, c));
        declare("");
    }

    @AfterEach
    void closeMembers() throws IOException {
        a.close();
        b.close();
        c.close();
    }

    private void connect(final Object servers, final int timeout) {
        app.call("connect", timeout, servers);
    }

    /** With a short timeout, a busy machine can give a call another result, so this repeats it. */
    private void awaitSend(final String pattern) {
        ProcessCluster.untilTrue(pattern, () -> {
            app.begin("send", queue, "n=a");
            return app.reply("").matches(pattern + ".*");
        });
    }

    @Test
    void aSilentLeaderIsLeftOnceAnotherOneIsNamed() {
        final Wire.Gate never = new Wire.Gate();
        connect(a, SHORT_TIMEOUT);
        a.wire.always("XADD", node -> never.pass(node.call()));
        b.stop();
        c.names(b, 2);

        awaitSend("error added=0 uncertain=1.*is no longer the leader");
    }

    @Test
    void theLostReplyAddsNoSecondJobAndASecondSilentMemberDoesNoHarm() {
        final Wire.Gate never = new Wire.Gate();
        connect(a, HOUR);
        a.wire.always("XADD", node -> never.pass(node.call()));
        b.wire.always("STATUS", node -> never.pass(""));
        c.names(c, 2);

        app.call("send", queue, "n=a");

        assertEquals(1, c.sends());
        assertEquals(List.of("a"), values(queue, "n"));
    }

    @Test
    void aSlowLeaderIsNotLeftAndAllCallsShareTheQuestion() {
        final Wire.Gate gate = new Wire.Gate();
        connect(a, HOUR);
        app.call("send", queue, "n=a");
        a.wire.always("XADD", node -> gate.pass(node.call()));
        b.campaigns(2);
        c.ofCluster("y").names(c, 9);

        app.begin("burst", queue, 10);
        b.wire.awaitMore("STATUS", 3);
        b.names(a, 3);
        b.wire.awaitMore("STATUS", 3);
        gate.open();
        app.reply("ok");

        assertEquals(11, a.sends());
        assertEquals(1, b.wire.connections());
    }

    @Test
    void aBlockedReadIsNotOverdue() {
        connect(a, HOUR);
        app.call("start", queue);

        // A busy machine can delay any reply, but not every one.
        ProcessCluster.untilTrue("a whole read without a question", () -> {
            final int questions = b.wire.requests("STATUS").size();
            a.wire.awaitMore("XREADGROUP", 3);
            return b.wire.requests("STATUS").size() == questions;
        });
    }

    @Test
    void anAdvertisedAddressInAnotherClusterIsNotUsedAndIsExplained() {
        final String advice = "the leader advertises " + a + ".*list every member.*route to the leader";
        connect(b, SHORT_TIMEOUT);
        a.ofCluster("y");
        awaitSend("error added=0 uncertain=0 kind=UNAVAILABLE.*another cluster.*" + advice);
        a.ofCluster("");
        awaitSend("error.*not known to belong");

        a.wire.always("STATUS", node -> "-NOAUTH Authentication required.\r\n");
        app.call("start", queue);
        ProcessCluster.untilTrue("the advice", () -> app.call("problem").matches(".*NOAUTH.*" + advice + ".*"));

        assertEquals("WAITING", app.call("state"));
        assertEquals(List.of(), a.wire.requests("X"));
    }

    @Test
    void aNewIdIsFollowedOnlyIfAllGivenAddressesThatAnswerNameIt() {
        connect(a + "," + b + "," + c, SHORT_TIMEOUT);
        awaitSend("ok");
        a.stop();
        b.ofCluster("y").names(b, 1);
        awaitSend("error.*another cluster");
        assertEquals(0, b.sends());

        c.stop();
        awaitSend("ok");

        assertEquals(1, app.logged("has cluster ID y instead of x"));
    }

    @Test
    void aClientInUseSurvivesTheReplacementOfAllMembers() {
        a.lists(0, a);
        connect(a, SHORT_TIMEOUT);
        awaitSend("ok");
        a.lists(5, a, b);
        final int questions = a.wire.requests("STATUS").size();
        ProcessCluster.untilTrue("a question for the members", () -> {
            awaitSend("ok");
            return a.wire.requests("STATUS").size() > questions + 1;
        });
        b.names(b, 2).lists(6, b);
        a.stop();
        awaitSend("ok");
        assertTrue(b.sends() > 0);

        // Another cluster gets the removed member's address.
        a.ofCluster("y").start();
        b.stop();
        awaitSend("error.*another cluster");
    }

    @Test
    void aGivenAddressStillDecidesAfterANewMemberHasTakenIt() {
        connect(a, SHORT_TIMEOUT);
        awaitSend("ok");
        a.stop();
        b.names(b, 2).lists(6, b).alsoLists(4, a);
        c.stop();
        awaitSend("ok");

        b.stop();
        a.ofCluster("y").start();
        awaitSend("ok");

        assertEquals(1, app.logged("has cluster ID y instead of x"));
    }

    @Test
    void anElectionBehindTunnelsWaitsForNoAdvertisedAddress() {
        // The given address b is a tunnel to the member that advertises c.
        List.of(a, b, c).forEach(member -> member.lists(0, a).alsoLists(2, c));
        c.stop();

        // On a busy machine, an election can take so long that the client rightly tries that address.
        ProcessCluster.untilTrue("an election without a question at the advertised address", () -> {
            a.start();
            b.names(a, 1);
            connect(a + "," + b, HOUR);
            app.call("send", queue, "n=a");
            final int before = c.wire.connections();
            a.stop();
            app.begin("send", queue, "n=b");
            b.wire.awaitMore("STATUS", 3);
            b.names(b, 2);
            app.reply("ok");
            return c.wire.connections() == before;
        });

        b.stop();
        c.names(c, 3).start();
        app.call("send", queue, "n=c");
        assertTrue(c.sends() > 0);
    }

    @Test
    void patienceGrowsUntilARequestPassesASlowLink() {
        wire.always("XADD", node -> {
            Thread.sleep(3700);
            return node.call();
        });

        app.call("send", queue, "n=a");

        assertEquals(List.of("a"), values(queue, "n"));
    }
}
