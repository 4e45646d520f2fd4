package io.quorumlog.libraries;

import io.quorumlog.process.ProcessCluster;
import java.util.stream.Stream;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.provider.Arguments;

/** Runs each test of a parameterized class with a release's libraries, with its programs, and with its nodes. */
abstract class CombinationScenarios extends VersionScenarios {
    @Parameter(0)
    Release release;

    @Parameter(1)
    Installation installation;

    static Stream<Arguments> combinationsOf(final Release release) {
        return Stream.of(Installation.released(release), Installation.upgraded(release), Installation.CURRENT)
                .map(installation -> Arguments.of(release, installation));
    }

    @Override
    final ProcessCluster cluster() {
        return installation.equals(Installation.CURRENT) ? nodesOf(release) : super.cluster();
    }

    final Installation otherVersion() {
        return installation.hasCurrentLibraries() ? Installation.released(release) : Installation.CURRENT;
    }
}
