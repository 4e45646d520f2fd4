package io.quorumlog.session;

import io.quorumlog.raft.Invariant;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * The users of the client port. They never change: a changed file makes other ones.
 *
 * <p>A password's hash is a plain SHA-256, as in Redis. When a leader dies, all its clients log in at the next one, and a
 * slow hash would take the event loop's time for each of them. So passwords must be long and random.
 */
public record Users(Map<String, User> byName) {
    /**
     * @param passwords the {@linkplain #hash hashes} of the valid passwords: two while one is being changed
     * @param hasCertificate whether a certificate in this name will do instead
     */
    public record User(String name, Rank rank, List<String> passwords, boolean hasCertificate) {
        public User {
            passwords = List.copyOf(passwords);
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

    /** The user of this name; null if there is none, or the password is not his. */
    User withPassword(final String name, final byte[] password) {
        final byte[] given = ascii(hash(password));
        final User user = withPasswords(name);
        boolean isValid = false;
        for (final String valid : user == null ? List.<String>of() : user.passwords()) {
            isValid |= MessageDigest.isEqual(ascii(valid), given);
        }
        return isValid ? user : null;
    }

    /** The user of this name, if he can log in by a password; else null. */
    User withPasswords(final String name) {
        final User user = byName.get(name);
        return user == null || user.passwords().isEmpty() ? null : user;
    }

    /** The user of this name, if he is known by a certificate; else null. */
    User withCertificate(final String name) {
        final User user = byName.get(name);
        return user == null || !user.hasCertificate() ? null : user;
    }

    private static byte[] ascii(final String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
