package io.quorumlog.libraries;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Starts the programs of any {@link Installation}, by default on a current node at the newest level. */
abstract class VersionScenarios extends Scenarios {
    @RegisterExtension
    static final SharedCluster CURRENT_NODE = new SharedCluster(1, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    @RegisterExtension
    static final SharedCluster NODES_OF_0_7 = new SharedCluster(3, Release.V0_7::startNodes);

    @RegisterExtension
    static final SharedCluster NODES_OF_0_8 = new SharedCluster(3, Release.V0_8::startNodes);

    @RegisterExtension
    static final SharedCluster NODES_OF_0_9 = new SharedCluster(3, Release.V0_9::startNodes);

    @Override
    ProcessCluster cluster() {
        return CURRENT_NODE.get();
    }

    static ProcessCluster nodesOf(final Release release) {
        return switch (release) {
            case V0_7 -> NODES_OF_0_7.get();
            case V0_8 -> NODES_OF_0_8.get();
            case V0_9 -> NODES_OF_0_9.get();
        };
    }

    Driver connect(final Language language, final Installation installation) {
        final Map<String, String> environment =
                Map.of("QUORUMLOG_SERVERS", cluster().servers());
        final Driver driver = launch(installation + "-" + language, language.driver(installation), environment);
        driver.call("connect", 60_000);
        return driver;
    }

    Driver celery(final Installation installation, final String... arguments) {
        final ProcessBuilder builder = Language.PYTHON.program(installation, "celery_app");
        builder.command().addAll(List.of(arguments));
        final Map<String, String> environment =
                Map.of("SERVERS", cluster().servers(), "QUEUE", queue, "TIMEOUT_MS", "" + HOUR, "SETTINGS", "");
        return launch(installation + "-celery", builder, environment);
    }

    Driver celeryWorker(final Installation installation) {
        return celery(installation, "--quiet", "worker", "-c", "1", "-Q", queue + "," + other);
    }
}
