package io.quorumlog.node.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.node.config.ConfigException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UsersFileTest {
    private static final String ONE = Users.hash("one".getBytes(UTF_8));
    private static final String TWO = Users.hash("two".getBytes(UTF_8));

    @TempDir
    Path directory;

    private Path write(final String text, final Charset charset) throws IOException {
        return Files.write(directory.resolve("users"), text.getBytes(charset));
    }

    private Users read(final String text) throws IOException {
        return UsersFile.read(write(text, UTF_8));
    }

    private String refusal(final String text, final Charset charset) throws IOException {
        final Path path = write(text, charset);
        final String message =
                assertThrows(ConfigException.class, () -> UsersFile.read(path)).getMessage();
        assertTrue(message.startsWith("users=" + path), message);
        return message.substring(("users=" + path).length());
    }

    private static Users users(final Users.User... users) {
        final Map<String, Users.User> byName = new HashMap<>();
        List.of(users).forEach(user -> byName.put(user.name(), user));
        return new Users(byName);
    }

    @Test
    void aLineIsAUserWithOneOrTwoPasswordsOrACertificate() throws IOException {
        final String text = """
                # name  may     known by
                app     append  ONE TWO
                grafana read    TWO  # since March
                ops     admin   certificate

                both    admin   certificate ONE
                """.replace("ONE", ONE).replace("TWO", TWO);

        assertEquals(
                users(
                        new Users.User("app", Permission.APPEND, List.of(ONE, TWO), false),
                        new Users.User("grafana", Permission.READ, List.of(TWO), false),
                        new Users.User("ops", Permission.ADMIN, List.of(), true),
                        new Users.User("both", Permission.ADMIN, List.of(ONE), true)),
                read(text));
    }

    /** Files as editors on Windows leave them, and hashes as PowerShell and {@code sha256sum} print them. */
    @Test
    void filesAreTakenAsPeopleHaveThem() throws IOException {
        final Users expected = users(new Users.User("j\u00f6rg", Permission.READ, List.of(ONE), false));

        for (final String text : List.of(
                "\ufeffj\u00f6rg read " + ONE,
                "\r\n  j\u00f6rg\tread \t" + ONE + " \r\n\r\n",
                "j\u00f6rg read " + ONE.toUpperCase(Locale.ROOT) + "\n",
                "j\u00f6rg read " + ONE + "  -\n",
                "\u00a0j\u00f6rg\u00a0read " + ONE + "\n#\n   # end")) {
            assertEquals(expected, read(text), text);
        }
        assertEquals(users(), read("# nobody yet\n"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            app                             | the second word must be read, append, admin or streams, as in: app append certificate
            app write ONE                   | the second word must be read, append, admin or streams
            app Append ONE                  | the second word must be read, append, admin or streams
            app ONE                         | the second word must be read, append, admin or streams
            app append                      | user app has no password; use the output of: printf %s "$password"
            app append ONE0                 | the password field of user app is not a SHA-256 hash, which has 64 digits, not 65; use the output of
            app append 0123456789abcdef     | the password field of user app is not a SHA-256 hash, which has 64 digits, not 16
            app append certificat           | the password field of user app is not a SHA-256 hash, which has hexadecimal digits only; use the output of
            app append ONE TWO ONE          | user app has 3 passwords; at most 2 are valid at a time
            app append EMPTY                | the password of user app is empty
            app streams add=orders          | user app has no password
            ops read TWO                    | user ops is already defined on line 1; put a second password after the first one, on the same line
            ap\u200bp read TWO              | the name ap\u200bp contains an invisible character; retype it
            """)
    void wrongLineIsNamedWithItsCause(final String line, final String expected) throws IOException {
        final String hashed = line.replace("ONE", ONE).replace("TWO", TWO).replace("EMPTY", Users.hash(new byte[0]));

        final String message = refusal("ops admin certificate\n\n" + hashed + "\n", UTF_8);

        assertTrue(message.replaceFirst("^(, line 3), word 3", "$1").startsWith(", line 3: " + expected), message);
    }

    @Test
    void rightsFollowTheCredentials() throws IOException {
        final List<StreamRule> rights = List.of(StreamRule.parse("consume=orders"), StreamRule.parse("add=a=b#*"));
        assertEquals(
                users(
                        Users.User.withRights("app", List.of(ONE), true, rights),
                        Users.User.withRights("idle", List.of(TWO), false, List.of())),
                read("app streams " + ONE + " - certificate consume=orders\tadd=a=b#* # read=*\r\nidle streams "
                        + TWO));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            streams | hunter2          | a right starts with
            streams | hunter2==        | a right starts with
            streams | Add=hunter2      | a right starts with
            streams | add= hunter2     | a pattern of 1 to 512 bytes
            streams | add="hunter2"    | a pattern takes no quotes
            streams | add=hunter2,b    | repeat the right
            streams | add=hunter2\u200b | the right contains an invisible character
            append  | add=hunter2      | only the role streams takes rights
            """)
    void wrongRightIsNamedByItsPosition(final String role, final String word, final String expected)
            throws IOException {
        final String message = refusal("app " + role + " " + ONE + " " + word, UTF_8);

        assertTrue(message.startsWith(", line 1, word 4: " + expected), message);
        assertFalse(message.contains("hunter2"), message);
    }

    /** The message goes to the log, which others read. */
    @Test
    void passwordThatStandsInAWrongPlaceIsNotRepeated() throws IOException {
        for (final String line :
                List.of("hunter2", "app hunter2", "app append hunter2", "app append " + ONE + " hunter2")) {
            final String message = refusal(line, UTF_8);

            assertFalse(message.contains("hunter2"), message);
        }
    }

    @Test
    void utf16IsReadByItsByteOrderMark() throws IOException {
        for (final Charset charset : List.of(UTF_16LE, UTF_16BE)) {
            final Path file = directory.resolve("users");
            Files.writeString(file, "\ufeffj\u00f6rg read " + ONE + "\r\n", charset);

            assertEquals(
                    users(new Users.User("j\u00f6rg", Permission.READ, List.of(ONE), false)), UsersFile.read(file));
        }
    }

    @Test
    void fileThatIsNoTextIsNamedWithWhatItIs() throws IOException {
        final String notText = ": is neither UTF-8 nor UTF-16 with a byte-order mark; save it as UTF-8";
        assertEquals(notText, refusal("app read " + ONE, UTF_16LE));
        assertEquals(notText, refusal("\u00ff\u00fea\0b", ISO_8859_1));
        assertEquals(notText, refusal("j\u00f6rg read " + ONE, ISO_8859_1));
        assertEquals(
                ": is too large for a users file: it has more than 8388608 bytes",
                refusal("#".repeat(8 << 20) + "\n", UTF_8));
    }

    @Test
    void fileThatCanNotBeReadIsNamedWithTheReason() {
        final Path missing = directory.resolve("none");

        assertEquals(
                "users=" + missing + ": can't be read: no such file",
                assertThrows(ConfigException.class, () -> UsersFile.read(missing))
                        .getMessage());
        assertEquals(
                "users=" + directory + ": can't be read: Is a directory",
                assertThrows(ConfigException.class, () -> UsersFile.read(directory))
                        .getMessage());
    }

    @Test
    void nameWithASpaceIsWrittenInQuotes() throws IOException {
        assertEquals(
                users(
                        new Users.User("Doe, Jane", Permission.READ, List.of(), true),
                        new Users.User("\"app\"", Permission.READ, List.of(), true)),
                read("\"Doe, Jane\" read certificate\n\"app\" read certificate\n"));
    }
}
