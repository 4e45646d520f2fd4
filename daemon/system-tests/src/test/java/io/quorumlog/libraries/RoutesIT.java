package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.LoadBalancer;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import io.quorumlog.processes.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The forms of docs/develop/connecting.md. As in Compose and through tunnels, no client reaches a node at its advertised address. */
@Tag("slow")
final class RoutesIT extends Scenarios {
    private final int firstHttpPort = FreePorts.nextRun(3);
    private final int firstUnusedPort = FreePorts.nextRun(3);

    @Order(1) // It must close after the programs, whose output is in its directory.
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3) {
        @Override
        public String clusterSetting() {
            final List<String> members = new ArrayList<>();
            for (int id = 1; id <= size(); id++) {
                members.add(id + "=127.0.0.1:" + peerPort(id) + "/localhost:" + (firstUnusedPort + id - 1));
            }
            return String.join(",", members);
        }

        @Override
        public List<String> arguments(final int id) {
            final List<String> arguments = super.arguments(id);
            arguments.addAll(List.of("--http=" + httpPort(id), "--client-listen=" + clientPort(id)));
            return arguments;
        }
    }.withShortElectionTimeout();

    private int httpPort(final int id) {
        return firstHttpPort + id - 1;
    }

    @Override
    ProcessCluster cluster() {
        return cluster;
    }

    @Test
    void allMembersOrTheRouteToTheLeaderOutlastASilentAndAKilledLeader() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (LoadBalancer proxy = new LoadBalancer(cluster, this::httpPort)) {
            final List<Driver> apps = new ArrayList<>();
            for (final Language language : Language.selected()) {
                apps.add(launch(language, cluster.servers()));
                apps.add(launch(language, "127.0.0.1:" + proxy.port()));
            }
            for (final Driver app : apps) {
                app.call("declare", queueOf(app), "timeout=" + HOUR);
                app.call("start", queueOf(app));
            }
            runJobs(apps, "a");

            final int silent = cluster.awaitLeader();
            cluster.pause(silent);
            runJobs(apps, "b");
            cluster.resume(silent);
            cluster.kill(cluster.awaitLeader());
            runJobs(apps, "c");

            apps.forEach(app -> assertFinds("entries-added, 3,", redis("XINFO STREAM", queueOf(app))));
        }
    }

    private String queueOf(final Driver app) {
        return queue + "-" + app.process.pid();
    }

    private void runJobs(final List<Driver> apps, final String name) {
        apps.forEach(app -> app.begin("send", queueOf(app), "n=" + name));
        for (final Driver app : apps) {
            app.reply("ok");
            // A change of the leader can lose the reply to a report.
            assertFinds("^(DONE|UNKNOWN) ", app.await("result " + name));
        }
    }

    @Test
    void thePageListsTheMembersOfTheComposeFileAndTheManifest() throws IOException {
        final List<String> lists = Pattern.compile("(?:QUORUMLOG_SERVERS|QUORUMLOG_SERVERS\\s+value): (\\S+)")
                .matcher(read("docs/develop/connecting.md"))
                .results()
                .map(match -> match.group(1))
                .toList();

        assertEquals(2, lists.size());
        assertTrue(read("docker-compose.yml").contains('"' + lists.get(0) + '"'), lists.get(0));
        assertTrue(read("docs/operate/kubernetes.md").contains(lists.get(1) + "\n"), lists.get(1));
    }

    private static String read(final String file) throws IOException {
        return Files.readString(Version.ROOT.resolve(file));
    }
}
