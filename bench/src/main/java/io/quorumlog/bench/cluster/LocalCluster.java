package io.quorumlog.bench.cluster;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.FreePorts;
import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster of real processes on this machine, started by {@code scripts/node} on free ports, ids 1 to n. Its data is
 * in a new directory below the one in the system property {@code quorumlog.bench.dir} ({@code data/bench} of the
 * clone), which should be on the disk that is to be measured. {@link ProcessGroup} ends the processes and deletes the
 * data when this JVM ends.
 *
 * <p>One thread.
 */
public final class LocalCluster implements AutoCloseable {
    /** Other settings in the environment, such as addresses or TLS, would break a benchmark. */
    private static final List<String> INHERITED =
            List.of("QUORUMLOG_WRITE_MODE", "QUORUMLOG_ELECTION_TIMEOUT_MS", "QUORUMLOG_WARM_UP");

    private final Path clone;
    private final ProcessGroup processes;
    private final List<String> settings;
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    private final StringBuilder members = new StringBuilder();

    private LocalCluster(final Path clone, final int size, final List<String> settings) throws IOException {
        this.clone = clone;
        this.settings = settings;
        processes = new ProcessGroup("cluster");
        final int firstPort = FreePorts.nextRun(2 * size);
        for (int id = 1; id <= size; id++) {
            final int clientPort = firstPort + id - 1;
            addresses.add(new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort));
            members.append(id > 1 ? "," : "").append(id).append("=127.0.0.1:").append(firstPort + size + id - 1);
            members.append(':').append(clientPort);
        }
    }

    /**
     * Starts a cluster and waits until it serves and all members are up to date.
     *
     * @param size number of members, 1 to 9
     * @param settings flags that every node gets, such as {@code --durability page-cache}
     */
    public static LocalCluster launch(final int size, final String... settings) {
        return launch(root(), size, settings);
    }

    /** The same with the daemon of another checkout. */
    public static LocalCluster launch(final Path clone, final int size, final String... settings) {
        try {
            final LocalCluster cluster = new LocalCluster(clone, size, List.of(settings));
            try {
                for (int id = 1; id <= size; id++) {
                    cluster.start(id);
                }
                cluster.awaitLeader();
                return cluster;
            } catch (final RuntimeException | IOException e) {
                cluster.close();
                throw e;
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the flags for TLS between members, with the files that {@code scripts/certificates} put in a directory. */
    public static List<String> peerTls(final String certificates) {
        return List.of(
                "--tls-cert=" + certificates + "/localhost.crt",
                "--tls-key=" + certificates + "/localhost.key",
                "--tls-ca=" + certificates + "/ca.crt",
                "--tls-peers=only",
                "--anonymous=any");
    }

    /** Where benchmarks write. */
    private static Path directory() {
        return Path.of(System.getProperty(
                        "quorumlog.bench.dir", root().resolve("data/bench").toString()))
                .toAbsolutePath();
    }

    /** Creates an empty directory for a benchmark. */
    public static Path newDirectory(final String prefix) throws IOException {
        return Files.createTempDirectory(Files.createDirectories(directory()), prefix);
    }

    /** The root of the checkout. */
    public static Path root() {
        return Path.of(System.getProperty("quorumlog.root", ""));
    }

    // Members.

    /** Where clients reach the members, in the order of their ids. */
    public List<InetSocketAddress> addresses() {
        return addresses;
    }

    /** Returns the members' addresses as a list for a client library. */
    public String servers() {
        return addresses.stream()
                .map(address -> "127.0.0.1:" + address.getPort())
                .collect(Collectors.joining(","));
    }

    /** Where clients reach a member. */
    public InetSocketAddress address(final int id) {
        return addresses.get(id - 1);
    }

    /** Where clients reach all members but one. */
    public List<InetSocketAddress> others(final int id) {
        final List<InetSocketAddress> others = new ArrayList<>(addresses);
        others.remove(id - 1);
        return others;
    }

    /** A member other than this one: the next id. */
    public int next(final int id) {
        return id % addresses.size() + 1;
    }

    /** Waits for a leader that commits, and until all members have its whole log. Returns the leader's id. */
    public int awaitLeader() {
        final int[] leader = new int[1];
        processes.await("a leader and all members up to date", () -> {
            final InetSocketAddress found = NodeQuery.findLeader(addresses);
            leader[0] = addresses.indexOf(found) + 1;
            return found != null && areAllUpToDate(NodeQuery.status(found), leader[0]);
        });
        return leader[0];
    }

    /** Waits until a member answers STATUS. */
    public void awaitAnswer(final int id) {
        processes.await(
                "an answer from node " + id,
                () -> !NodeQuery.status(address(id)).isEmpty());
    }

    private boolean areAllUpToDate(final Map<String, String> status, final int leader) {
        final String match = ",connected=yes,match_index=" + status.get("last_index") + ",";
        for (int id = 1; id <= addresses.size(); id++) {
            if (id != leader && !status.getOrDefault("member_" + id, "").contains(match)) {
                return false;
            }
        }
        return true;
    }

    // Processes.

    /** Starts a member with its existing data; does not wait. */
    public void start(final int id) throws IOException {
        final List<String> command = new ArrayList<>(List.of(
                clone.resolve("scripts/node").toAbsolutePath().toString(),
                "--node-id=" + id,
                "--cluster=" + members,
                "--data-dir=" + dataDirectory(id)));
        command.addAll(settings);
        final ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("QUORUMLOG_") && !INHERITED.contains(name));
        processes.start(id, builder);
    }

    public ProcessHandle process(final int id) {
        return processes.get(id).handle();
    }

    /** The processes of all members, starting with this one's. */
    public List<ProcessHandle> processesFrom(final int id) {
        return Stream.iterate(id, this::next)
                .limit(addresses.size())
                .map(this::process)
                .toList();
    }

    /** SIGKILL; does not wait. */
    public void kill(final int id) {
        process(id).destroyForcibly();
    }

    /** SIGTERM; does not wait. */
    public void terminate(final int id) {
        process(id).destroy();
    }

    /** Sends SIGSTOP, and waits until the process is frozen. */
    public void pause(final int id) {
        processes.get(id).signal("STOP");
        processes.await("node " + id + " is frozen", () -> isFrozen(id));
    }

    private boolean isFrozen(final int id) {
        return new OsProcess(process(id).pid()).isPaused();
    }

    /** SIGCONT. */
    public void resume(final int id) {
        processes.get(id).signal("CONT");
    }

    /**
     * Waits until a member that was told to end has ended, and starts it again on its data. Does not wait for the
     * start.
     */
    public void restart(final int id) throws IOException {
        processes.get(id).awaitExit();
        start(id);
    }

    /** Kills a member and deletes its data. */
    public void wipe(final int id) throws IOException {
        kill(id);
        processes.get(id).awaitExit();
        FileTree.delete(dataDirectory(id));
    }

    public Path dataDirectory(final int id) {
        return processes.directory().resolve("node-" + id);
    }

    /** Saves a failure's text with each member's state, STATUS and log in a file that outlives the cluster, and returns it. */
    public Path saveReport(final String failure) throws IOException {
        final StringBuilder report = new StringBuilder(failure + "\n");
        for (int id = 1; id <= addresses.size(); id++) {
            report.append("---- STATUS of node " + id + " at " + address(id) + "\n" + statusText(id) + "\n");
            report.append("---- log of node " + id + "\n" + processes.get(id).output() + "\n");
        }
        return Files.writeString(Files.createTempFile(directory(), "failure", ".txt"), report);
    }

    private String statusText(final int id) {
        if (!process(id).isAlive()) {
            return "none: its process has ended";
        }
        if (isFrozen(id)) {
            return "none: its process is frozen";
        }
        try (NodeQuery query = new NodeQuery(address(id))) {
            final Reply reply = query.ask("STATUS");
            return reply instanceof Reply.Bulk status ? status.text() : reply.toString();
        } catch (final IOException e) {
            return "none: " + e;
        }
    }

    /** Ends all members, paused ones too, and deletes what they wrote. */
    @Override
    public void close() {
        processes.close();
    }
}
