package io.quorumlog.client;

import static java.util.stream.Collectors.joining;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the job libraries' leader.txt, whose header explains the steps. */
final class LeaderCasesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The job library repeats searches of this length. */
    private static final Duration SEARCH = Duration.ofSeconds(3);

    private final List<Node> nodes = List.of(new Node("a", 1), new Node("b", 2), new Node("c", 3), new Node("d", 4));
    private Cluster cluster;
    private LeaderFinder finder;
    private NodeConnection found;

    private final class Node {
        final String name;
        final int id;
        final Map<String, String> values = new ConcurrentHashMap<>();
        final FakeNode server = new FakeNode().script((words, session) -> reply(session));
        final ServerAddress address = ServerAddress.parse(server.address());

        Node(final String name, final int id) {
            this.name = name;
            this.id = id;
            set("state=up cluster=x term=5 leader=a members=abc index=0 delay=0");
        }

        void set(final String assignments) {
            for (final String assignment : assignments.split(" ", -1)) {
                final String[] sides = assignment.split("=", 2);
                values.put(sides[0], sides[1]);
            }
        }

        boolean reply(final FakeNode.Session session) throws IOException, InterruptedException {
            Thread.sleep(Long.parseLong(values.get("delay")));
            switch (values.get("state")) {
                case "down" -> session.close();
                case "refusing" -> session.reply("-NOAUTH Authentication required.\r\n");
                default -> session.reply(FakeNode.bulk(status()));
            }
            return true;
        }

        String status() {
            final List<String> lines = new ArrayList<>(List.of(
                    "node_id:" + id,
                    "cluster_id:" + values.get("cluster"),
                    "term:" + values.get("term"),
                    "role:" + (values.get("leader").equals(name) ? "leader" : "follower"),
                    "membership_index:" + values.get("index")));
            for (final Node leader : named(values.get("leader"))) {
                lines.add("leader_id:" + leader.id);
                lines.add("leader_address:" + leader.address);
            }
            for (final Node member : named(values.get("members"))) {
                lines.add("member_" + member.id + ":client=" + member.address);
            }
            return String.join("\r\n", lines);
        }
    }

    static Stream<Named<List<String>>> quickCases() throws IOException {
        return cases().filter(steps -> !isSlow(steps));
    }

    static Stream<Named<List<String>>> slowCases() throws IOException {
        return cases().filter(LeaderCasesTest::isSlow);
    }

    private static boolean isSlow(final Named<List<String>> steps) {
        return steps.getPayload().stream().anyMatch(step -> step.contains("delay="));
    }

    private static Stream<Named<List<String>>> cases() throws IOException {
        return Stream.of(Files.readString(Path.of("test-cases/leader.txt")).split("\ncase ", -1))
                .skip(1)
                .map(text -> text.strip().lines().toList())
                .map(lines -> Named.of(lines.get(0), lines.subList(1, lines.size())));
    }

    @AfterEach
    void closeNodes() {
        nodes.forEach(node -> node.server.close());
    }

    @ParameterizedTest
    @MethodSource("slowCases")
    @Tag("slow")
    void followsWithSlowNodes(final List<String> steps) {
        follows(steps);
    }

    @ParameterizedTest
    @MethodSource("quickCases")
    void follows(final List<String> steps) {
        for (final String step : steps) {
            final String[] sides = step.split(" -> ", 2);
            final String[] words = sides[0].split(" ", 3);
            switch (words[0]) {
                case "given" -> create(addresses(words[1]));
                case "set" -> named(words[1]).forEach(node -> node.set(words[2]));
                default -> assertEquals(sides[1], answer(words), step);
            }
        }
    }

    private void create(final List<ServerAddress> given) {
        cluster = new Cluster(given, MeantCluster.Switch.WHEN_ALL_THAT_ANSWER_AGREE);
        finder = new LeaderFinder(cluster, Access.ANONYMOUS);
        finder.watch().close();
    }

    private boolean isDeposed() {
        return cluster.leaveIfDeposed(found.address(), found.status()) || !cluster.isOfThisCluster(found.status());
    }

    private String answer(final String[] words) {
        return switch (words[0]) {
            case "find", "retry" -> find();
            case "ask" -> ask(addresses(words[1]).get(0));
            case "deposed" -> isDeposed() ? "yes" : "no";
            case "others" -> namesOf(cluster.othersThan(found.address(), found.status()));
            default -> throw new AssertionError("unknown step " + words[0]);
        };
    }

    /** A stall can make any search fail, so their number is not checked. */
    private String find() {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .ignoreException(UnavailableException.class)
                .until(this::search, _ -> true);
    }

    private String search() {
        try (NodeConnection connection = finder.connectToLeader(CallTime.of(SEARCH, false))) {
            found = connection;
            return namesOf(List.of(connection.address()));
        } catch (AccessException e) {
            return "refused";
        } finally {
            // A slow handshake starts the watch, which must not see the changes of later steps.
            await().pollInSameThread().pollDelay(Duration.ZERO).atMost(PATIENCE).until(finder.watch()::isIdle);
        }
    }

    private String ask(final ServerAddress address) {
        try {
            finder.connect(address, System.nanoTime() + PATIENCE.toNanos()).close();
            return "accepted";
        } catch (IOException e) {
            return "rejected";
        }
    }

    private List<Node> named(final String names) {
        return names.chars().mapToObj(name -> nodes.get(name - 'a')).toList();
    }

    private List<ServerAddress> addresses(final String names) {
        return named(names).stream().map(node -> node.address).toList();
    }

    private String namesOf(final List<ServerAddress> addresses) {
        return nodes.stream()
                .filter(node -> addresses.contains(node.address))
                .map(node -> node.name)
                .collect(joining());
    }
}
