package io.quorumlog.libraries;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The current libraries and Celery transport, on a cluster of release 0.7. */
@Tag("slow")
final class ReleasedNodesIT extends ReleasedFeatures {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(3, cluster -> {
        for (int id = 1; id <= cluster.size(); id++) {
            cluster.giveVersion(id, Installation.release());
        }
        cluster.startAll();
        cluster.awaitLevel(Level.VERSION_0_7);
    });

    ReleasedNodesIT() {
        super(Installation.CURRENT);
    }

    @Override
    ProcessCluster cluster() {
        return SHARED.get();
    }
}
