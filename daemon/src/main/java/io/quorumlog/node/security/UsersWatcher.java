package io.quorumlog.node.security;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who is served on the client port, as the file of users says it now. A thread of its own reads the file every two
 * seconds: so it does not matter how it was changed, and whether it is a link that leads elsewhere now. A file that is
 * wrong changes nothing, and is reported once.
 */
public final class UsersWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(UsersWatcher.class);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

    /** What a look at the file has found: one of the two is null. */
    private record Found(Users users, String problem) {}

    private final NodeConfig.Clients clients;
    private volatile AccessPolicy guard;
    private Found seen;
    private Found taken;

    /** @throws ConfigException if the file is wrong, or nobody could log in */
    UsersWatcher(final NodeConfig.Clients clients) {
        this.clients = clients;
        taken = new Found(clients.users() == null ? null : readUsers(), null);
        seen = taken;
        guard = guardOf(taken.users());
    }

    /**
     * Reads the file, if there is one, and goes on to watch it.
     *
     * @throws ConfigException if the file is wrong, or nobody could log in
     */
    public static UsersWatcher begin(final NodeConfig.Clients clients) {
        final UsersWatcher watch = new UsersWatcher(clients);
        if (clients.users() != null) {
            final Thread thread = new Thread(watch::run, "users");
            thread.setDaemon(true);
            thread.start();
        }
        return watch;
    }

    /** Any thread. */
    public AccessPolicy guard() {
        return guard;
    }

    private void run() {
        while (true) {
            LockSupport.parkNanos(PAUSE_NS);
            look();
        }
    }

    /** Takes what the file says if it said the same the last time: before that it may have been written only in part. */
    void look() {
        final Found found = find();
        final boolean isSteady = found.equals(seen);
        seen = found;
        if (!isSteady || found.equals(taken)) {
            return;
        }
        taken = found;
        if (found.problem() != null) {
            LOG.warn("{}; the users stay as they were", found.problem());
        } else if (!found.users().equals(guard.users())) {
            guard = guardOf(found.users());
            LOG.info(
                    "{} has changed: {} users",
                    UsersFile.name(clients.users()),
                    found.users().byName().size());
        }
    }

    private Found find() {
        try {
            return new Found(readUsers(), null);
        } catch (final ConfigException e) {
            return new Found(null, e.getMessage());
        }
    }

    private Users readUsers() {
        final Users users = UsersFile.read(clients.users());
        if (guardOf(users).servesNobody()) {
            throw new ConfigException(
                    UsersFile.name(clients.users()),
                    users.byName().isEmpty()
                            ? "holds no user, so nobody could log in; a line is: name, read or append or admin, and the"
                                    + " SHA-256 of the password"
                            : "nobody could log in: all users are known by certificates, which takes tls-ca, and"
                                    + " tls-clients=both or only");
        }
        return users;
    }

    private AccessPolicy guardOf(final Users users) {
        return new AccessPolicy(clients.anonymous(), users, clients.takesCertificates());
    }
}
