package io.quorumlog.node.security;

import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.command.StreamRight;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.encoding.SavedText;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.Setting;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the users file. Each line has a name, a role and credentials. The credentials are the SHA-256 hash of a
 * password, two hashes during a password change, or the word {@code certificate}.
 *
 * <p>The role {@code streams} is followed by rights too.
 *
 * <p>Error messages name the file, the line and the position of a word. They never quote a word that could be a plaintext password entered instead
 * of its hash.
 */
final class UsersFile {
    static final int MAX_BYTES = 8 << 20;

    private static final int MAX_PASSWORDS = 2;
    private static final int MAX_WARNINGS = 100;
    private static final int HASH_DIGITS = 64;
    private static final String CERTIFICATE = "certificate";
    /** The file name that {@code sha256sum} prints after the hash of its standard input. */
    private static final String STANDARD_INPUT = "-";

    private static final String WHAT_TO_DO =
            "; use the output of: printf %s \"$password\" | sha256sum; or the word " + CERTIFICATE;
    private static final String NOT_TEXT = "is neither UTF-8 nor UTF-16 with a byte-order mark; save it as UTF-8";
    private static final Pattern SPACES = Pattern.compile("[\\p{Zs}\t]+");
    /**
     * A quoted name that contains a space, as in a personal certificate. Quotes around any other name are part of it.
     */
    private static final Pattern QUOTED_NAME = Pattern.compile("[ \\t]*\"([^\" ]+ [^\"]*)\"(?=[ \\t])");

    private static final Pattern HEX = Pattern.compile("[0-9a-fA-F]+");
    private static final Map<String, Permission> PERMISSIONS =
            Map.of("read", Permission.READ, "append", Permission.APPEND, "admin", Permission.ADMIN);

    private final Path path;
    private final List<String> warnings;
    private final Map<String, Users.User> users = new LinkedHashMap<>();
    private final Map<String, Integer> lines = new LinkedHashMap<>();
    private int line;
    private int position;

    private UsersFile(final Path path, final List<String> warnings) {
        this.warnings = warnings;
        this.path = path;
    }

    /** @throws ConfigException if the file is unreadable or invalid; names the file and any invalid line */
    static Users read(final Path path) {
        return read(path, new ArrayList<>());
    }

    /** Also adds a warning for each valid word or line that is probably a mistake. */
    static Users read(final Path path, final List<String> warnings) {
        final byte[] bytes;
        try (InputStream in = Files.newInputStream(path)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (final IOException e) {
            throw new ConfigException(name(path), "can't be read: " + IoErrors.of(e));
        }
        return new UsersFile(path, warnings).parse(bytes);
    }

    /** Returns the setting and its value, which is the prefix of every message. */
    static String name(final Path path) {
        return Setting.USERS.settingName() + "=" + ConfigException.echo(path.toString());
    }

    private Users parse(final byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new ConfigException(
                    name(path), "is too large for a users file: it has more than " + MAX_BYTES + " bytes");
        }
        for (final String each : text(bytes).split("\r\n|\n|\r", -1)) {
            line++;
            parseLine(each);
        }
        return new Users(users);
    }

    private String text(final byte[] bytes) {
        final String text;
        try {
            final SavedText saved = SavedText.of(bytes);
            text = saved.charset()
                    .newDecoder()
                    .decode(ByteBuffer.wrap(saved.bytes()))
                    .toString();
        } catch (final IOException malformed) {
            throw new ConfigException(name(path), NOT_TEXT);
        }
        if (text.contains("\0")) {
            throw new ConfigException(name(path), NOT_TEXT);
        }
        return text;
    }

    private void parseLine(final String text) {
        final List<String> words = new ArrayList<>();
        final Matcher quoted = QUOTED_NAME.matcher(text);
        final boolean isQuoted = quoted.lookingAt();
        if (isQuoted) {
            words.add(quoted.group(1));
        }
        for (final String word : SPACES.split(isQuoted ? text.substring(quoted.end()) : text)) {
            if (word.startsWith("#")) {
                break;
            }
            if (!word.isEmpty()) {
                words.add(word);
            }
        }
        if (words.isEmpty()) {
            return;
        }
        if (words.size() < 2
                || !(PERMISSIONS.containsKey(words.get(1)) || words.get(1).equals(StreamRule.ROLE))) {
            throw invalid("the second word must be read, append, admin or streams, as in: app append " + CERTIFICATE);
        }
        // The role is valid, so the first word is a name and is safe to show.
        final String name = words.get(0);
        if (name.codePoints().anyMatch(UsersFile::isHidden)) {
            throw invalid("the name " + ConfigException.echo(name) + " contains an invisible character; retype it");
        }
        final Integer previousLine = lines.putIfAbsent(name, line);
        if (previousLine != null) {
            throw invalid("user " + ConfigException.echo(name) + " is already defined on line " + previousLine
                    + "; put a second password after the first one, on the same line");
        }
        users.put(name, user(name, words));
    }

    /** Concatenating two files can leave a byte-order mark in the middle. */
    private static boolean isHidden(final int character) {
        return Character.isISOControl(character) || Character.getType(character) == Character.FORMAT;
    }

    private Users.User user(final String name, final List<String> words) {
        final boolean takesRights = words.get(1).equals(StreamRule.ROLE);
        final List<StreamRule> rights = new ArrayList<>();
        final List<String> passwords = new ArrayList<>();
        boolean hasCertificate = false;
        for (position = 3; position <= words.size(); position++) {
            final String credential = words.get(position - 1);
            if (credential.equals(CERTIFICATE)) {
                hasCertificate = true;
            } else if (takesRights
                    && !HEX.matcher(credential).matches()
                    && !credential.equals(STANDARD_INPUT)
                    && (credential.contains("=") || position > 3)) {
                rights.add(right(credential));
            } else if (Arrays.stream(StreamRight.values())
                    .anyMatch(right -> credential.startsWith(right.text() + "="))) {
                throw invalid("only the role streams takes rights; the other roles apply to all streams");
            } else if (position == 3 || !credential.equals(STANDARD_INPUT)) {
                passwords.add(hash(name, credential));
            }
        }
        position = 0;
        if (passwords.size() > MAX_PASSWORDS) {
            throw invalid("user " + ConfigException.echo(name) + " has " + passwords.size() + " passwords; at most "
                    + MAX_PASSWORDS + " are valid at a time");
        }
        if (passwords.isEmpty() && !hasCertificate) {
            throw invalid("user " + ConfigException.echo(name) + " has no password" + WHAT_TO_DO);
        }
        if (takesRights && rights.isEmpty()) {
            warn("user " + ConfigException.echo(name)
                    + " has no rights, and can use no stream; add one such as read=*");
        }
        return takesRights
                ? Users.User.withRights(name, passwords, hasCertificate, rights)
                : new Users.User(name, PERMISSIONS.get(words.get(1)), passwords, hasCertificate);
    }

    private StreamRule right(final String word) {
        if (word.codePoints().anyMatch(UsersFile::isHidden)) {
            throw invalid("the right contains an invisible character; retype it");
        }
        try {
            final StreamRule rule = StreamRule.parse(word);
            if (rule.warning() != null) {
                warn(rule.warning());
            }
            return rule;
        } catch (final IllegalArgumentException e) {
            throw invalid(e.getMessage());
        }
    }

    private String hash(final String name, final String word) {
        final boolean isHex = HEX.matcher(word).matches();
        if (!isHex || word.length() != HASH_DIGITS) {
            final String rule = isHex ? HASH_DIGITS + " digits, not " + word.length() : "hexadecimal digits only";
            throw invalid("the password field of user " + ConfigException.echo(name)
                    + " is not a SHA-256 hash, which has " + rule + WHAT_TO_DO);
        }
        final String hash = word.toLowerCase(Locale.ROOT);
        if (hash.equals(Users.hash(new byte[0]))) {
            throw invalid("the password of user " + ConfigException.echo(name) + " is empty");
        }
        return hash;
    }

    private void warn(final String what) {
        if (warnings.size() < MAX_WARNINGS) {
            warnings.add(invalid(what).getMessage());
        }
    }

    private ConfigException invalid(final String what) {
        return new ConfigException(name(path) + ", line " + line + (position == 0 ? "" : ", word " + position), what);
    }
}
