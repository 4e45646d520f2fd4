package io.quorumlog.libraries;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;

/** A release that has job libraries. */
enum Release {
    V0_7("6f96e1b", Level.VERSION_0_7),
    V0_8("63dd37b", Level.VERSION_0_8),
    V0_9("8ac66fa", Level.VERSION_0_9);

    private final String commit;
    private final int level;

    Release(final String commit, final int level) {
        this.commit = commit;
        this.level = level;
    }

    Version version() {
        return Version.released(commit);
    }

    void startNodes(final ProcessCluster cluster) {
        for (int id = 1; id <= cluster.size(); id++) {
            cluster.giveVersion(id, version());
        }
        cluster.startAll();
        cluster.awaitLevel(level);
    }
}
