package io.quorumlog.client.cli.cluster;

import io.quorumlog.processes.FileTree;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * {@code wipe}: stops all nodes and deletes their data. Links and mount points are kept: the user chose them, and
 * {@code data/} may then hold other files, too.
 */
record WipeCommand(DataDirectory data, Terminal terminal) {
    void run(boolean isConfirmed) throws IOException, InterruptedException {
        if (Files.isSymbolicLink(data.path()) && !Files.isDirectory(data.path())) {
            throw CommandException.failure(data.path() + " is a broken symbolic link; nothing was deleted");
        }
        List<String> external = externalLocations();
        String subject =
                external.isEmpty() ? data.path().toString() : "the cluster in " + String.join(" and ", external);
        if (!isConfirmed && !terminal.confirm("Stop all nodes and delete " + subject + "?")) {
            throw CommandException.failure("nothing was deleted");
        }
        NodeSignals.stopAll(data);
        List<Path> paths = external.isEmpty() ? List.of(data.path()) : clusterFiles();
        // scripts/node may have started a node on any directory in there.
        Optional<String> held = DirectoryLocks.describeHeld(paths);
        if (held.isPresent()) {
            throw CommandException.failure(
                    "a node that scripts/cluster did not start is using " + held.get() + "; nothing was deleted");
        }
        for (Path path : paths) {
            delete(path);
        }
    }

    private List<String> externalLocations() throws IOException, InterruptedException {
        List<Path> candidates = new ArrayList<>(List.of(data.path()));
        possibleIds().forEach(id -> candidates.add(data.node(id)));
        List<String> locations = new ArrayList<>();
        for (Path path : candidates) {
            if (isLinkOrMountPoint(path)) {
                Path target =
                        Files.exists(path) ? path.toRealPath() : path.resolveSibling(Files.readSymbolicLink(path));
                locations.add(target.toString());
            }
        }
        return locations;
    }

    private List<Path> clusterFiles() throws IOException {
        List<Path> paths = new ArrayList<>(List.of(data.topologyFile()));
        List<Integer> ids = possibleIds();
        ids.forEach(id -> paths.add(data.settingsFile(id)));
        ids.forEach(id -> paths.add(data.node(id)));
        return paths;
    }

    private List<Integer> possibleIds() throws IOException {
        return Topology.idsUpTo(Math.max(
                Topology.MAX_NODES, data.readTopology().map(Topology::lastId).orElse(0)));
    }

    private static void delete(Path path) throws IOException, InterruptedException {
        if (!isLinkOrMountPoint(path)) {
            FileTree.delete(path);
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
            for (Path entry : entries) {
                if (Files.isSymbolicLink(entry)) {
                    Files.delete(entry);
                } else if (!entry.endsWith("lost+found")) {
                    FileTree.delete(entry);
                }
            }
        }
    }

    /** Java has no portable way to recognize a mount point; df names it at the end of its output. */
    private static boolean isLinkOrMountPoint(Path path) throws IOException, InterruptedException {
        return Files.isSymbolicLink(path)
                || (Files.isDirectory(path)
                        && Subprocess.run(List.of("df", "-P", path.toString()))
                                .text()
                                .endsWith(" " + path));
    }
}
