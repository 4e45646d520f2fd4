package io.quorumlog.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.internal.RefusedException;
import io.quorumlog.client.internal.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the job libraries' leader.txt, whose header explains the steps. It uses only the rules, so it needs neither sockets nor time. */
@NullMarked
final class LeaderCasesTest {
    private final List<Node> nodes = List.of(new Node("a", 1), new Node("b", 2), new Node("c", 3), new Node("d", 4));
    private Cluster cluster = clusterAt("a");
    private Optional<Found> found = Optional.empty();

    private record Found(ServerAddress address, Map<String, String> status) {}

    private final class Node {
        final String name;
        final int id;
        final ServerAddress address;
        final Map<String, String> values = new HashMap<>();

        Node(final String name, final int id) {
            this.name = name;
            this.id = id;
            address = ServerAddress.parse(name + ":1");
            set("state=up cluster=x term=5 leader=a members=abc index=0 delay=0");
        }

        void set(final String assignments) {
            for (final String assignment : assignments.split(" ", -1)) {
                final String[] sides = assignment.split("=", 2);
                values.put(sides[0], sides[1]);
            }
        }

        String value(final String key) {
            return Objects.requireNonNull(values.get(key));
        }

        /** Tells the cluster what {@link LeaderFinder} would, and returns the node's STATUS. */
        Map<String, String> handshake() throws IOException {
            final long delayNs = MILLISECONDS.toNanos(Long.parseLong(value("delay")));
            final long patienceNs = cluster.patienceNs(address);
            final boolean answers = delayNs <= patienceNs && value("state").equals("up");
            cluster.onHandshake(address, Math.min(delayNs, patienceNs), answers);
            try {
                if (!answers) {
                    cluster.onNoAnswer(address);
                    throw value("state").equals("refusing")
                            ? new RefusedException("NOAUTH")
                            : new IOException("silent");
                }
                cluster.learn(address, status());
                return status();
            } catch (IOException e) {
                cluster.onUnusable(address);
                throw e;
            }
        }

        Map<String, String> status() {
            final Map<String, String> status = new HashMap<>(Map.of(
                    "node_id", Integer.toString(id),
                    "cluster_id", value("cluster"),
                    "term", value("term"),
                    "role", value("leader").equals(name) ? "leader" : "follower",
                    "membership_index", value("index")));
            for (final Node leader : named(value("leader"))) {
                status.put("leader_id", Integer.toString(leader.id));
                status.put("leader_address", leader.address.toString());
            }
            for (final Node member : named(value("members"))) {
                status.put("member_" + member.id, "client=" + member.address);
            }
            return status;
        }
    }

    static Stream<Named<List<String>>> cases() throws IOException {
        return Stream.of(
                        Files.readString(Path.of("../testing/cases/leader.txt")).split("\ncase ", -1))
                .skip(1)
                .map(text -> text.strip().lines().toList())
                .map(lines -> Named.of(lines.get(0), lines.subList(1, lines.size())));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void follows(final List<String> steps) {
        for (final String step : steps) {
            final String[] sides = step.split(" -> ", 2);
            final String[] words = sides[0].split(" ", 3);
            switch (words[0]) {
                case "given" -> cluster = clusterAt(words[1]);
                case "set" -> named(words[1]).forEach(node -> node.set(words[2]));
                default -> assertEquals(sides[1], answer(words), step);
            }
        }
    }

    private Cluster clusterAt(final String names) {
        final List<ServerAddress> given =
                named(names).stream().map(node -> node.address).toList();
        return new Cluster(given, MeantCluster.Switch.WHEN_ALL_THAT_ANSWER_AGREE);
    }

    private String answer(final String[] words) {
        return switch (words[0]) {
            case "find" -> search().orElse("none");
            case "retry" -> search().or(this::search).orElse("none");
            case "ask" -> ask(named(words[1]).getFirst());
            case "deposed" -> isDeposed(found.orElseThrow()) ? "yes" : "no";
            case "others" -> othersThan(found.orElseThrow());
            default -> throw new AssertionError("unknown step " + words[0]);
        };
    }

    /** Runs one round. */
    private Optional<String> search() {
        final SearchRound round = new SearchRound(cluster, CallKind.CHANGE);
        for (ServerAddress address; (address = round.nextAddress()) != null; ) {
            try {
                final Map<String, String> status =
                        named(address.host()).getFirst().handshake();
                if (round.judge(address, status) == SearchRound.Verdict.SUITABLE) {
                    found = Optional.of(new Found(address, status));
                    return Optional.of(address.host());
                }
            } catch (IOException e) {
                cluster.onFailure(address, "has failed");
                if (e instanceof RefusedException) {
                    round.onRefusal(address, "refuses");
                }
            }
        }
        try {
            round.end();
            return Optional.empty();
        } catch (AccessException e) {
            return Optional.of("refused");
        }
    }

    private static String ask(final Node node) {
        try {
            node.handshake();
            return "accepted";
        } catch (IOException e) {
            return "rejected";
        }
    }

    private boolean isDeposed(final Found leader) {
        return cluster.leaveIfDeposed(leader.address(), leader.status()) || !cluster.isOfThisCluster(leader.status());
    }

    private String othersThan(final Found leader) {
        return cluster.othersThan(leader.address(), leader.status()).stream()
                .map(ServerAddress::host)
                .sorted()
                .collect(joining());
    }

    private List<Node> named(final String names) {
        return names.chars().mapToObj(name -> nodes.get(name - 'a')).toList();
    }
}
