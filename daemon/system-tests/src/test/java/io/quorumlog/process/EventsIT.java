package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The members' EVENTS together tell an election. */
@Tag("slow")
final class EventsIT {
    private List<MemberEvent> events;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void eventsOfAllMembersTellTheElectionAfterTheLeadersDeath(final int size) throws IOException {
        final ProcessCluster cluster = new ProcessCluster(size);
        try {
            cluster.open();
            final int old = cluster.startAll();
            awaitAllFollow(cluster, old, cluster.append("before"));

            cluster.kill(old);
            final int leader = cluster.awaitLeader();
            awaitAllFollow(cluster, leader, cluster.figure(leader, "commit_index"));
            final long term = cluster.term();
            events = MemberEvent.ofAll(cluster).stream()
                    .filter(event -> event.node() != old)
                    .toList();

            final MemberEvent elected =
                    only("its leader", event -> event.isOfTerm(term) && "leader".equals(event.value("role")));
            assertEquals(leader, elected.node());
            final MemberEvent candidacy = only(
                    "its candidate",
                    event -> event.node() == leader && event.isOfTerm(term) && "candidate".equals(event.value("role")));
            final MemberEvent commit =
                    only("its first commit", event -> event.text().startsWith("first commit term=" + term + " "));
            assertEquals(leader, commit.node());
            assertTrue(Long.parseLong(commit.value("index")) <= cluster.figure(leader, "commit_index"));

            final String voters = elected.value("reason").replaceAll("votes (.*) of " + size, "$1");
            final List<MemberEvent> votes = events.stream()
                    .filter(event -> event.text().equals("vote term=" + term + " for=" + leader))
                    .toList();
            final TreeSet<Integer> voted =
                    votes.stream().map(MemberEvent::node).collect(Collectors.toCollection(TreeSet::new));
            assertEquals(votes.size(), voted.size(), this::told);
            assertTrue(voted.size() > size / 2, this::told);
            for (final String voter : voters.split(",")) {
                final MemberEvent vote = votes.stream()
                        .filter(event -> event.node() == Integer.parseInt(voter))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no vote of " + voter + told()));
                assertInOrder(candidacy, vote, elected, commit);
            }
            for (int id = 1; id <= size; id++) {
                final int member = id;
                if (member != old) {
                    final MemberEvent lost = last(
                            "the loss of " + old + " by " + member,
                            event -> event.node() == member && event.text().equals("peer=" + old + " connected=no"));
                    assertTrue(lost.micros() <= commit.micros() || !voters.contains("" + member), this::told);
                }
                if (member != old && member != leader) {
                    final MemberEvent follows = last(
                            "whom " + member + " follows",
                            event -> event.node() == member
                                    && "follower".equals(event.value("role"))
                                    && event.isOfTerm(term));
                    assertEquals(Integer.toString(leader), follows.value("leader"));
                    assertInOrder(elected, follows);
                }
            }

            cluster.start(old);
            cluster.awaitFollows(old, leader, 1);
            final List<MemberEvent> ofOld = MemberEvent.of(cluster, old);
            assertEquals(1, ofOld.get(0).number());
            assertTrue(ofOld.get(0).text().startsWith("start term="), ofOld::toString);
        } finally {
            cluster.close();
        }
    }

    private static void awaitAllFollow(final ProcessCluster cluster, final int leader, final long index) {
        for (int id = 1; id <= cluster.size(); id++) {
            if (cluster.node(id).isAlive()) {
                cluster.awaitFollows(id, leader, index);
            }
        }
    }

    private MemberEvent only(final String what, final Predicate<MemberEvent> condition) {
        final List<MemberEvent> found = events.stream().filter(condition).toList();
        assertEquals(1, found.size(), () -> what + told());
        return found.get(0);
    }

    private MemberEvent last(final String what, final Predicate<MemberEvent> condition) {
        return events.stream()
                .filter(condition)
                .reduce((before, event) -> event)
                .orElseThrow(() -> new AssertionError(what + told()));
    }

    private void assertInOrder(final MemberEvent... expected) {
        for (int i = 1; i < expected.length; i++) {
            final MemberEvent before = expected[i - 1];
            final MemberEvent after = expected[i];
            assertTrue(before.micros() <= after.micros(), () -> before + " comes before " + after + told());
        }
    }

    private String told() {
        return events.stream().map(MemberEvent::toString).collect(Collectors.joining("\n", "\n", "\n"));
    }
}
