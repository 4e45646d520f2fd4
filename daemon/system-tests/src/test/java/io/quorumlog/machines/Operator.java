package io.quorumlog.machines;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Refuses each failed command for which a replica's health check says that no verdict comes. */
final class Operator {
    private final Supplier<QuorumLogClient> connector;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final Set<String> settled = new HashSet<>();

    Operator(Supplier<QuorumLogClient> connector) {
        this.connector = connector;
    }

    /** Any thread may call it. */
    void onReport(String command) {
        reported.add(command);
    }

    /** Returns how many reported commands have their refusal now. */
    int settled() {
        return settled.size();
    }

    void act() {
        for (String command : reported) {
            if (!settled.contains(command) && refuse(command)) {
                settled.add(command);
            }
        }
    }

    /** Returns false during an outage. */
    private boolean refuse(String command) {
        try (QuorumLogClient client = connector.get()) {
            Replica.refuse(client, Journal.NAME, command);
        } catch (UnavailableException | UncertainException outage) {
            return false;
        } catch (IllegalArgumentException trimmed) {
            // A replica that is cut off reports a command that the others have long refused.
        }
        return true;
    }
}
