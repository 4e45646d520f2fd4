package io.quorumlog.libraries;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The libraries and the Celery transport of each release, on a current node at the newest level. */
@Tag("slow")
@ParameterizedClass
@EnumSource(Release.class)
final class ReleasedLibrariesIT extends ReleasedFeatures {
    ReleasedLibrariesIT(final Release release) {
        super(Installation.released(release));
    }
}
