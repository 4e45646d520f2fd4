package io.quorumlog.node.security;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.auth.UsersState;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the client port's access policy in sync with the users file. A background thread rereads the file every two
 * seconds, so it does not matter whether the file was edited or replaced, or is a symlink with a new target. An invalid
 * file is ignored, and reported once.
 */
public final class UsersWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(UsersWatcher.class);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

    /** The result of reading the file. Either the users or the problem is null. */
    private record Found(Users users, List<String> warnings, String problem) {}

    private final NodeConfig.Clients clients;
    private volatile AccessPolicy accessPolicy;
    private volatile UsersState state;
    private Found seen;
    private Found applied;

    /** @throws ConfigException if the file is invalid, or no client could log in */
    UsersWatcher(final NodeConfig.Clients clients) {
        this.clients = clients;
        applied = clients.users() == null ? new Found(null, List.of(), null) : readUsers();
        applied.warnings().forEach(LOG::warn);
        state = UsersState.of(applied.users());
        seen = applied;
        accessPolicy = policyFor(applied.users());
    }

    /**
     * Reads the users file, if one is configured, and starts to watch it.
     *
     * @throws ConfigException if the file is invalid, or no client could log in
     */
    public static UsersWatcher begin(final NodeConfig.Clients clients) {
        final UsersWatcher watcher = new UsersWatcher(clients);
        if (clients.users() != null) {
            final Thread thread = new Thread(watcher::run, "users");
            thread.setDaemon(true);
            thread.start();
        }
        return watcher;
    }

    /** Returns the current policy. Thread-safe. */
    public AccessPolicy accessPolicy() {
        return accessPolicy;
    }

    /** Thread-safe. */
    public UsersState state() {
        return state;
    }

    private void run() {
        while (true) {
            LockSupport.parkNanos(PAUSE_NS);
            poll();
        }
    }

    /** Applies a change only after two consecutive reads agree, because the file may be partially written. */
    void poll() {
        final Found found = find();
        final boolean isSteady = found.equals(seen);
        seen = found;
        if (!isSteady || found.equals(applied)) {
            return;
        }
        applied = found;
        if (found.problem() != null) {
            state = new UsersState(state.digest(), true);
            LOG.warn("{}; the previous users remain in effect", found.problem());
            return;
        }
        state = UsersState.of(found.users());
        found.warnings().forEach(LOG::warn);
        if (!found.users().equals(accessPolicy.users())) {
            accessPolicy = policyFor(found.users());
            LOG.info(
                    "{} has changed: {} users",
                    UsersFile.name(clients.users()),
                    found.users().byName().size());
        }
    }

    private Found find() {
        try {
            return readUsers();
        } catch (final ConfigException e) {
            return new Found(null, List.of(), e.getMessage());
        }
    }

    private Found readUsers() {
        final List<String> warnings = new ArrayList<>();
        final Users users = UsersFile.read(clients.users(), warnings);
        if (policyFor(users).servesNobody()) {
            throw new ConfigException(
                    UsersFile.name(clients.users()),
                    users.byName().isEmpty()
                            ? "contains no users, so no client could log in; each line needs a name, a role"
                                    + " (read, append or admin) and the SHA-256 hash of the password"
                            : "no client could log in: all users authenticate by certificate, which requires"
                                    + " tls-ca and tls-clients=both or only");
        }
        return new Found(users, warnings, null);
    }

    private AccessPolicy policyFor(final Users users) {
        return new AccessPolicy(clients.anonymous(), users, clients.takesCertificates());
    }
}
