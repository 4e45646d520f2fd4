package io.quorumlog.libraries;

import io.quorumlog.process.ProcessCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The current libraries and Celery transport, on a cluster of each release. */
@Tag("slow")
@ParameterizedClass
@EnumSource(Release.class)
final class ReleasedNodesIT extends ReleasedFeatures {
    private final Release release;

    ReleasedNodesIT(final Release release) {
        super(Installation.CURRENT);
        this.release = release;
    }

    @Override
    ProcessCluster cluster() {
        return nodesOf(release);
    }
}
