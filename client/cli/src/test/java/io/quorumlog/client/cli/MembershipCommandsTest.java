package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The CLI against scripted nodes: add, remove, replace, and a cluster that was re-created from a survivor. */
@Timeout(90)
class MembershipCommandsTest {
    private static final String OLD = "1".repeat(16) + "a".repeat(16);
    private static final String NEW = "2".repeat(16) + "a".repeat(16);
    private static final String LEARNER = ",role=learner";
    private static final String TWO_VOTERS = "client: warning: a cluster with two voters tolerates no failure";

    private final FakeNode one = new FakeNode();
    private final FakeNode two = one.peer().withId(2).follows(one);
    private final FakeNode three = one.peer().withId(3).follows(one);
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private Thread thread;

    @BeforeEach
    void acceptChanges() {
        answer(one, ":7\r\n");
    }

    @AfterEach
    void closeNodes() {
        thread.interrupt();
        Stream.of(one, two, three).forEach(FakeNode::close);
    }

    private static void answer(FakeNode node, String reply) {
        node.script((words, session) -> {
            boolean isChange = List.of("ADD", "REMOVE", "REPLACE").contains(words.get(0));
            if (isChange) {
                session.reply(reply);
            }
            return isChange;
        });
    }

    private static void report(FakeNode leader, long membershipIndex, long commitIndex, String... members) {
        Stream<String> indexes = Stream.of("membership_index:" + membershipIndex, "commit_index:" + commitIndex);
        leader.withStatus(Stream.concat(indexes, Stream.of(members)).toArray(String[]::new));
    }

    private FutureTask<Integer> start(String input, String command) {
        List<String> args = new ArrayList<>(List.of("--servers", one.address(), "--timeout", "60"));
        args.addAll(command.isEmpty() ? List.of() : List.of(command.split(" ")));
        ClientMain main = new ClientMain(
                new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, false, Map.of(), user -> null);
        FutureTask<Integer> status = new FutureTask<>(() -> main.run(args.toArray(new String[0])));
        thread = new Thread(status);
        thread.start();
        return status;
    }

    private FutureTask<Integer> start(String command) {
        return start("", command);
    }

    private void awaitNote(String text) {
        await().atMost(Duration.ofSeconds(60)).until(() -> err.toString(UTF_8).contains(text));
    }

    private void assertEnds(int expected, FutureTask<Integer> status, String... notes)
            throws ExecutionException, InterruptedException {
        assertEquals(expected, status.get(), err.toString(UTF_8));
        for (String note : notes) {
            assertTrue(err.toString(UTF_8).contains(note), err.toString(UTF_8));
        }
    }

    @Test
    void addShowsProgressUntilThePromotionIsCommitted() throws Exception {
        String joining = "member_2:peer=[::1]:5,client=" + two.address() + ",connected=";
        report(one, 7, 200, one.memberLine(""), joining + "no,match_index=" + LEARNER);
        FutureTask<Integer> status = start("add 2 [::1]:5 " + two.address());
        awaitNote("member 2 is not connected yet; start it with join=true; undo with remove 2");
        report(one, 7, 200, one.memberLine(""), joining + "yes,match_index=50" + LEARNER);
        awaitNote("member 2 is catching up: entry 50 of 200 (25%)");
        report(one, 201, 200, one.memberLine(""), joining + "yes,match_index=200");
        awaitNote("waiting for its promotion");
        assertFalse(status.isDone());
        report(one, 201, 201, one.memberLine(""), joining + "yes,match_index=201");

        String setting = "1=127.0.0.1:1:" + one.address().split(":")[1] + ",2=[::1]:5/" + two.address();
        assertEnds(0, status, "member 2 votes\n", TWO_VOTERS, "set cluster=" + setting + " and join=true on all");
        assertEquals("7\n", out.toString(UTF_8));
        assertEquals("ADD 2 [::1]:5 " + two.address(), one.received().get(0));
    }

    @Test
    void replaceFollowsTheLeaderUntilTheOldMemberIsGone() throws Exception {
        report(one, 8, 8, one.memberLine(""), two.memberLine(",replaces=1"));
        FutureTask<Integer> status = start("replace 1 2 127.0.0.1:2 " + two.address());
        awaitNote("removing member 1");
        report(two, 9, 9, two.memberLine(""));
        two.leads();
        one.follows(two);

        assertEnds(0, status, "member 2 votes, and member 1 is removed", "set cluster=2=");
        assertFalse(err.toString(UTF_8).contains(TWO_VOTERS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-UNCERTAIN leadership was lost\r\n", "-NOLEADER none is known\r\n"})
    void removeIsRepeatedAtTheNextLeader(String reply) throws Exception {
        answer(two, ":9\r\n");
        report(two, 9, 9, two.memberLine(""), three.memberLine(""));
        one.script((words, session) -> {
            if (words.get(0).equals("REMOVE")) {
                two.leads();
                one.follows(two);
                session.reply(reply);
                session.close();
            }
            return words.get(0).equals("REMOVE");
        });

        assertEnds(0, start("remove 1"), "member 1 is removed", TWO_VOTERS);
        assertEquals("9\n", out.toString(UTF_8));
    }

    @Test
    void noWaitReturnsWhileTheMemberIsALearner() throws Exception {
        report(one, 7, 7, one.memberLine(""), two.memberLine(LEARNER + ",replaces=1"));

        assertEnds(0, start("replace 1 2 127.0.0.1:2 " + two.address() + " --no-wait"), "set cluster=2=");
        assertEquals("7\n", out.toString(UTF_8));
    }

    @Test
    void leaderThatLacksTheChangeIsNotBelievedButARemovalIs() throws Exception {
        report(one, 0, 6, one.memberLine(""));
        FutureTask<Integer> status = start("add 2 127.0.0.1:2 " + two.address());
        awaitNote("waiting for a leader");
        report(one, 8, 8, one.memberLine(""));

        assertEnds(1, status, "member 2 was removed by another command");
        assertEquals("", out.toString(UTF_8));
    }

    @Test
    void interruptLeavesTheChangeRunning() throws Exception {
        report(one, 7, 7, one.memberLine(""), two.memberLine(LEARNER));
        FutureTask<Integer> status = start("add 2 127.0.0.1:2 " + two.address());
        awaitNote("catching up");
        thread.interrupt();

        assertEnds(1, status, "the change continues in the cluster");
    }

    @Test
    void refusalsAreExplained() throws Exception {
        assertEnds(1, start("add 2 a:1"), "wrong number of arguments for 'add'");
        assertEnds(1, start("remove 65536"), "id '65536': must be from 1 to 65535");
        assertEquals(List.of(), one.received());
        answer(one, "-ERR member 1 is the last voter\r\n");
        assertEnds(1, start("remove 1"), "client: ERR member 1 is the last voter\n");
    }

    @Test
    void savedPositionFromBeforeASurvivorIsRefused(@TempDir Path directory)
            throws IOException, ExecutionException, InterruptedException {
        one.ofCluster(NEW).withStatus("term:1000").log().addAll(List.of("a", "b"));
        Path state = Files.writeString(directory.resolve("state"), OLD + " 1\n1 1000\n");

        assertEnds(1, start("tail --state " + state), "re-created from a survivor", "and delete " + state);
        assertEquals("", out.toString(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--writer w"})
    void importStopsWithOneMessageAtASurvivor(String options) throws Exception {
        one.ofCluster(OLD).script((words, session) -> {
            if (words.contains("b")) {
                one.withStatus("term:1000", "cluster_id:" + NEW);
                session.close();
            }
            return words.contains("b");
        });

        assertEnds(1, start("append b\nappend b\nappend b\n", options), "re-created from a survivor");
        assertEquals(1, err.toString(UTF_8).lines().count(), err.toString(UTF_8));
        assertFalse(err.toString(UTF_8).contains("run the same command again"));
    }
}
