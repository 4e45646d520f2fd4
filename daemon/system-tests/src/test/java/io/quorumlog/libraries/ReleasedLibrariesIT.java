package io.quorumlog.libraries;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The libraries and the Celery transport of release 0.7, on a current node at the newest level. */
@Tag("slow")
final class ReleasedLibrariesIT extends ReleasedFeatures {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(1, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    ReleasedLibrariesIT() {
        super(Installation.RELEASED);
    }

    @Override
    ProcessCluster cluster() {
        return SHARED.get();
    }
}
