package io.quorumlog.node.security;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.Users;
import io.quorumlog.node.config.ConfigException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** {@code --check-users}: reads a users file as a node would. */
@NullMarked
public final class UsersCheck {
    private UsersCheck() {}

    /**
     * Returns the warnings and a summary, one per line.
     *
     * @throws ConfigException if a node would not load the file
     */
    public static String report(final Path file) {
        final List<String> lines = new ArrayList<>();
        final Users users = UsersFile.read(file, lines);
        if (users.byName().isEmpty()) {
            throw new ConfigException(UsersFile.name(file), "contains no users, so no client could log in");
        }
        if (new AccessPolicy(AccessPolicy.Anonymous.NONE, users, false).servesNobody()) {
            lines.add("all users authenticate by certificate, so the nodes need tls-ca and tls-clients");
        }
        lines.replaceAll(warning -> "warning: " + warning);
        lines.add("valid: " + users.byName().size() + " users, " + lines.size() + " warnings");
        return String.join(System.lineSeparator(), lines) + System.lineSeparator();
    }
}
