package io.quorumlog.client.cli.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/** The layout of {@code data/}, and its file {@code cluster}, which records the topology. */
record DataDirectory(Path path) {
    Path topologyFile() {
        return path.resolve("cluster");
    }

    Path settingsFile(int id) {
        return path.resolve("settings-" + id);
    }

    Path node(int id) {
        return path.resolve("node-" + id);
    }

    Path pidFile(int id) {
        return node(id).resolve("pid");
    }

    Path log(int id) {
        return node(id).resolve("node.log");
    }

    String noClusterMessage() {
        return "there is no cluster in " + path + "; create one with scripts/cluster start";
    }

    /** A node leaves this mark when it learns that it is no longer a member, and does not start again. */
    boolean isRemoved(int id) {
        return Files.exists(node(id).resolve("REMOVED"));
    }

    /** Also leaves out the nodes that were removed with the CLI, or by a {@code remove} that was interrupted. */
    Optional<Topology> readTopology() throws IOException {
        if (!Files.isReadable(topologyFile())) {
            return Optional.empty();
        }
        Topology topology =
                TopologyFormat.parse(Files.readString(topologyFile(), StandardCharsets.ISO_8859_1), topologyFile());
        for (int id : topology.ids()) {
            if (isRemoved(id) && topology.nodes() > 1) {
                topology = topology.afterRemoval(id);
            }
        }
        return Optional.of(topology);
    }

    /** Creates the directory if it does not exist. */
    void writeTopology(Topology topology) throws IOException {
        try {
            if (!Files.isDirectory(path)) {
                Files.createDirectories(path);
            }
        } catch (IOException e) {
            throw CommandException.failure(path + " can't be created");
        }
        if (!Files.isWritable(path)) {
            throw CommandException.failure(path + " is not writable");
        }
        Path temporary = path.resolve("cluster.new");
        Files.writeString(temporary, TopologyFormat.format(topology));
        Files.move(temporary, topologyFile(), StandardCopyOption.ATOMIC_MOVE);
    }
}
