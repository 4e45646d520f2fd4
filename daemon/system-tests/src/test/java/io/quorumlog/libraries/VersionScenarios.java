package io.quorumlog.libraries;

import java.util.List;
import java.util.Map;

/** Starts the programs of any {@link Installation}. */
abstract class VersionScenarios extends Scenarios {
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
