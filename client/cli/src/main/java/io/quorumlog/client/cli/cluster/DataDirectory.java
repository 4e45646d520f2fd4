package io.quorumlog.client.cli.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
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

    Optional<Topology> readTopology() throws IOException {
        if (!Files.isReadable(topologyFile())) {
            return Optional.empty();
        }
        Map<String, String> values = new HashMap<>();
        String[] lines =
                Files.readString(topologyFile(), StandardCharsets.ISO_8859_1).split("\n", -1);
        // A last line without a line feed is incomplete.
        for (int i = 0; i < lines.length - 1; i++) {
            String[] parts = lines[i].split("=", 2);
            values.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        String nodes = values.getOrDefault("nodes", "");
        String clientPort = values.getOrDefault("client_port", Integer.toString(Topology.DEFAULT.firstClientPort()));
        String peerPort = values.getOrDefault("peer_port", Integer.toString(Topology.DEFAULT.firstPeerPort()));
        if (!(nodes + " " + clientPort + " " + peerPort).matches("[1-9]( [1-9][0-9]{0,4}){2}")) {
            throw CommandException.failure(topologyFile() + " is malformed; delete it, and start with"
                    + " the same ports and number of nodes as before");
        }
        return Optional.of(
                new Topology(Integer.parseInt(nodes), Integer.parseInt(clientPort), Integer.parseInt(peerPort)));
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
        Files.writeString(
                temporary,
                "nodes=" + topology.nodes() + "\nclient_port=" + topology.firstClientPort() + "\npeer_port="
                        + topology.firstPeerPort() + "\n");
        Files.move(temporary, topologyFile(), StandardCopyOption.ATOMIC_MOVE);
    }
}
