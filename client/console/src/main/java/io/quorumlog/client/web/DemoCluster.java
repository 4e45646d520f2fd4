package io.quorumlog.client.web;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The cluster that {@code scripts/cluster start} made in this clone. The page may kill its nodes, pause and restart
 * them, which no client port allows.
 */
final class DemoCluster {
    private static final int MAX_ID = 99;
    private static final String KEY = "[0-9a-f]{32}";

    private final Path script;
    private final Path data;
    private final String key;
    private final Set<Integer> busyNodes = ConcurrentHashMap.newKeySet();
    private volatile String clusterId = ""; // of the cluster that was seen to be this one

    private DemoCluster(Path script, Path data, String key) {
        this.script = script;
        this.data = data;
        this.key = key;
    }

    /**
     * The cluster of a clone, if it runs and a console for these servers shows it; else null.
     *
     * @param scripts the clone's folder of scripts; null if there is no clone.
     */
    static DemoCluster find(Path scripts, Collection<String> servers) throws IOException {
        if (scripts == null) {
            return null;
        }
        Path data = scripts.resolveSibling("data");
        Map<Integer, String> addresses = addresses(read(data));
        boolean isAsked = servers.stream().map(DemoCluster::inDigits).anyMatch(addresses::containsValue);
        return isAsked && isRunning(data)
                ? new DemoCluster(scripts.resolve("cluster"), data, key(data.resolve("console-key")))
                : null;
    }

    /** The default access key: 32 hexadecimal digits, the same for as long as the cluster has data. */
    String key() {
        return key;
    }

    /** Whether the members that are watched are this cluster's nodes. They still are when all of them were killed. */
    boolean isWatched(ClusterWatch watch) {
        String id = watch.clusterId();
        if (id.isEmpty()) {
            return false;
        }
        if (!id.equals(clusterId)) {
            Map<Integer, String> watched = new TreeMap<>();
            watch.reachedAt().forEach((member, address) -> watched.put(member, inDigits(address)));
            Properties cluster = read(data);
            Map<Integer, String> own = addresses(cluster);
            // After add or remove, the members are some of the nodes that the script has ever started.
            boolean isOwn = cluster.containsKey("last_id")
                    ? !watched.isEmpty() && own.entrySet().containsAll(watched.entrySet())
                    : watched.equals(own);
            if (!isOwn || !isRunning(data)) {
                return false;
            }
            clusterId = id;
        }
        return true;
    }

    /**
     * Has {@code scripts/cluster} do something with a node, and waits until it is done.
     *
     * @param action {@code kill}, {@code pause}, {@code resume} or {@code restart}.
     * @throws Refusal in the script's own words, if it fails.
     */
    void run(String action, int node) throws IOException, Refusal, InterruptedException {
        // Two pages can ask for the same thing, and two restarts at once would start two processes.
        if (!busyNodes.add(node)) {
            throw new Refusal(409, "an earlier action on this node has not finished; wait for it");
        }
        try {
            if (action.equals("restart") && isNodeOn(data.resolve("node-" + node))) {
                throw new Refusal(
                        409, "it is running already; to restart it anyway, run scripts/cluster restart " + node);
            }
            runScript(action, node);
        } finally {
            busyNodes.remove(node);
        }
    }

    private void runScript(String action, int node) throws IOException, Refusal, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(script.toString(), action, Integer.toString(node))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        // The console's certificate, which a node that is restarted would take for its own.
        command.environment().keySet().removeIf(name -> name.startsWith("QUORUMLOG_TLS_"));
        Process process = command.start();
        process.getOutputStream().close();
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.waitFor() != 0) {
            throw new Refusal(502, errors.isEmpty() ? "scripts/cluster " + action + " failed" : errors);
        }
    }

    /** What the script has recorded about its cluster; empty if there is none. */
    private static Properties read(Path data) {
        Properties cluster = new Properties();
        try (var file = Files.newBufferedReader(data.resolve("cluster"))) {
            cluster.load(file);
            return cluster;
        } catch (IOException | IllegalArgumentException e) {
            return new Properties();
        }
    }

    /** The addresses of the current and the removed nodes, by ID. */
    private static Map<Integer, String> addresses(Properties cluster) {
        Map<Integer, String> addresses = new TreeMap<>();
        try {
            int port = Integer.parseInt(cluster.getProperty("client_port", ""));
            int lastId = Integer.parseInt(cluster.getProperty("last_id", cluster.getProperty("nodes", "")));
            for (int id = 1; id <= Math.min(lastId, MAX_ID); id++) {
                addresses.put(id, "127.0.0.1:" + (port + id - 1));
            }
        } catch (NumberFormatException e) {
            return Map.of(); // there is none
        }
        return addresses;
    }

    private static String inDigits(String address) {
        return address.replaceFirst("^localhost:", "127.0.0.1:");
    }

    /** Whether a node runs on the clone's data. Another clone's cluster may have the same ports. */
    private static boolean isRunning(Path data) {
        return IntStream.rangeClosed(1, MAX_ID)
                .mapToObj(id -> data.resolve("node-" + id))
                .anyMatch(DemoCluster::isNodeOn);
    }

    private static boolean isNodeOn(Path directory) {
        try {
            long pid = Long.parseLong(Files.readString(directory.resolve("pid")).strip());
            return ProcessHandle.of(pid)
                    .flatMap(process -> process.info().commandLine())
                    .filter(line -> line.contains("--data-dir " + directory))
                    .isPresent();
        } catch (IOException | NumberFormatException e) {
            return false;
        }
    }

    /** Kept, so that an open page goes on when the console was started anew. */
    private static String key(Path file) throws IOException {
        if (Files.exists(file)) {
            String kept = Files.readString(file).strip();
            if (kept.matches(KEY)) {
                return kept;
            }
            Files.delete(file);
        }
        String key = RequestGuard.randomText();
        boolean hasOwners = file.getFileSystem().supportedFileAttributeViews().contains("posix");
        FileAttribute<?>[] ownerOnly = hasOwners
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
        Files.createFile(file, ownerOnly);
        Files.writeString(file, key + "\n");
        return key;
    }
}
