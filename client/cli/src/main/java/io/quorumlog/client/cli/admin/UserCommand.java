package io.quorumlog.client.cli.admin;

import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.codec.command.StreamRule;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** {@code user}: generates a password, and the line for the users file. It contacts no node. */
@NullMarked
public final class UserCommand {
    public static final String NAME = "user";

    private static final int PASSWORD_BYTES = 24;
    private static final Set<String> ROLES = Set.of("read", "append", "admin", StreamRule.ROLE);

    private UserCommand() {}

    /** Returns the text to print for the words after the command. */
    public static String run(final List<String> words, final ErrorLines errors) throws Options.Ends {
        if (words.size() < 2 || !ROLES.contains(words.get(1))) {
            throw Options.wrong("expected user NAME ROLE [RIGHT...], with the role streams, read, append or admin");
        }
        final String name = words.get(0);
        if (!name.matches("[^-#\"\\p{C}\\p{Z}]([^\"\\p{C}\\p{Z}]| )*")) {
            throw Options.wrong("a user's name must not start with - or #, or contain quotes or invisible characters");
        }
        final List<String> rights = words.subList(2, words.size());
        if (rights.isEmpty() == words.get(1).equals(StreamRule.ROLE)) {
            throw Options.wrong("the role streams needs rights such as add=orders, and the other roles take none");
        }
        for (final String right : rights) {
            check(right, errors);
        }
        final byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        final String password = HexFormat.of().formatHex(random);
        final String line = String.join(
                " ",
                name.contains(" ") ? '"' + name + '"' : name,
                words.get(1),
                hash(password),
                String.join(" ", rights));
        return "Password: " + password + "\nAdd this line to the users file on all members:\n" + line.strip();
    }

    private static void check(final String right, final ErrorLines errors) throws Options.Ends {
        if (!right.matches("[^\\p{C}\\p{Z}]*")) {
            throw Options.wrong("'" + right + "': write ? for a space or an invisible character");
        }
        try {
            final String warning = StreamRule.parse(right).warning();
            if (warning != null) {
                errors.line("warning: '" + right + "': " + warning);
            }
        } catch (final IllegalArgumentException e) {
            throw Options.wrong("'" + right + "': " + e.getMessage());
        }
    }

    private static String hash(final String password) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256").digest(password.getBytes(StandardCharsets.US_ASCII)));
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
