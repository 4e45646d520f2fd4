package io.quorumlog.jobs;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Collects the library's log messages during a test. */
public final class LoggedLines implements BeforeEachCallback, AfterEachCallback {
    private static final Logger LOGGER = Logger.getLogger("io.quorumlog.jobs");

    private final List<String> lines = new CopyOnWriteArrayList<>();

    @Override
    public void beforeEach(final ExtensionContext context) {
        LOGGER.setFilter(entry -> {
            lines.add(entry.getMessage());
            return false;
        });
    }

    @Override
    public void afterEach(final ExtensionContext context) {
        LOGGER.setFilter(null);
    }

    public List<String> containing(final String part) {
        return lines.stream().filter(line -> line.contains(part)).toList();
    }
}
