package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.internal.values.Log;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Logs the start and the end of an outage once, however many of a worker's threads run into it. */
final class Outages {
    private final Map<Thread, String> causes = new HashMap<>();
    private final String subject;

    Outages(final String subject) {
        this.subject = subject;
    }

    synchronized void onFailure(final Throwable error) {
        if (causes.isEmpty()) {
            Log.warn(subject + " waits for the cluster: " + error.getMessage());
        }
        causes.put(Thread.currentThread(), String.valueOf(error.getMessage()));
    }

    synchronized void onSuccess() {
        if (causes.remove(Thread.currentThread()) != null && causes.isEmpty()) {
            Log.info(subject + " continues");
        }
    }

    synchronized Optional<String> cause() {
        return causes.values().stream().findAny();
    }
}
