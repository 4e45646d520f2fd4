package io.quorumlog.client.cli.cluster;

import java.nio.file.Path;
import java.util.List;

/**
 * The clone that the script belongs to.
 *
 * @param javaFlags the flags that the scripts give to every JVM
 */
record Installation(Path root, Path daemonJar, List<String> javaFlags) {
    DataDirectory data() {
        return new DataDirectory(root.resolve("data"));
    }

    Path nodeScript() {
        return root.resolve("scripts/node");
    }
}
