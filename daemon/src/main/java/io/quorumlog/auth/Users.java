package io.quorumlog.auth;

import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.raft.Invariant;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The users of the client port. Immutable: a changed file produces a new value.
 *
 * <p>A password's hash is a plain SHA-256, as in Redis. When a leader dies, all its clients log in at the next one, and a
 * slow hash would take the event loop's time for each of them. So passwords must be long and random.
 */
public record Users(Map<String, User> byName) {
    /**
     * One line of the users file.
     *
     * @param passwords the {@linkplain #hash hashes} of the valid passwords: two while one is being changed
     * @param hasCertificate whether a certificate with this name may replace the password
     * @param rights null unless it has the role {@code streams}; its permission then only sets the limits of its requests
     */
    public record User(
            String name,
            Permission permission,
            List<String> passwords,
            boolean hasCertificate,
            @Nullable List<StreamRule> rights) {
        public User {
            passwords = List.copyOf(passwords);
        }

        public User(
                final String name,
                final Permission permission,
                final List<String> passwords,
                final boolean hasCertificate) {
            this(name, permission, passwords, hasCertificate, null);
        }

        /** A user with the role {@code streams}. */
        public static User withRights(
                final String name,
                final List<String> passwords,
                final boolean hasCertificate,
                final List<StreamRule> rights) {
            final boolean writes = rights.stream().anyMatch(rule -> rule.right() != StreamRight.READ);
            return new User(
                    name, writes ? Permission.APPEND : Permission.READ, passwords, hasCertificate, List.copyOf(rights));
        }
    }

    public Users {
        byName = Map.copyOf(byName);
    }

    /** SHA-256 in lower-case hexadecimal digits. */
    public static String hash(final byte[] password) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(password));
        } catch (final NoSuchAlgorithmException e) {
            throw Invariant.impossible("a Java without SHA-256");
        }
    }

    /**
     * 64 bits of a hash of all users, from which no line can be recovered. The order of lines, passwords and rights does not count.
     * It is never 0.
     */
    public long digest() {
        final String all =
                byName.values().stream().map(Users::canonical).sorted().collect(Collectors.joining("\n"));
        return HexFormat.fromHexDigitsToLong(hash(("users\n" + all).getBytes(StandardCharsets.UTF_8)), 0, 16) | 1;
    }

    private static String canonical(final User user) {
        final List<StreamRule> rules = user.rights();
        final Stream<String> rights = rules == null
                ? Stream.of(user.permission().name())
                : rules.stream()
                        .map(rule -> rule.right().text() + "="
                                + new String(rule.pattern().byteArray(), StandardCharsets.UTF_8));
        return user.name() + "\t" + user.hasCertificate() + "\t"
                + Stream.concat(user.passwords().stream(), rights)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(" "));
    }

    /** The user of this name; null if there is none, or the password is wrong. */
    @Nullable
    User withPassword(final String name, final byte[] password) {
        final byte[] given = ascii(hash(password));
        final User user = withPasswords(name);
        boolean isValid = false;
        for (final String valid : user == null ? List.<String>of() : user.passwords()) {
            isValid |= MessageDigest.isEqual(ascii(valid), given);
        }
        return isValid ? user : null;
    }

    /** The user of this name, if it can log in by password; else null. */
    @Nullable
    User withPasswords(final String name) {
        final User user = byName.get(name);
        return user == null || user.passwords().isEmpty() ? null : user;
    }

    /** The user of this name, if it can log in by certificate; else null. */
    @Nullable
    User withCertificate(final String name) {
        final User user = byName.get(name);
        return user == null || !user.hasCertificate() ? null : user;
    }

    private static byte[] ascii(final String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
