package io.quorumlog.node.security;

import io.quorumlog.auth.Users;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.Setting;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file of users, a line each: name, rank, and how he is known. That is the SHA-256 of his password, of two passwords
 * while one is being changed, or {@code certificate}.
 *
 * <p>Messages name file and line. They repeat no word that may be a password which somebody has typed where its hash
 * belongs.
 */
final class UsersFile {
    static final int MAX_BYTES = 1 << 20;

    private static final int MOST_PASSWORDS = 2;
    private static final int HASH_DIGITS = 64;
    private static final String CERTIFICATE = "certificate";
    /** What {@code sha256sum} prints behind the hash of its input. */
    private static final String STANDARD_INPUT = "-";

    private static final String WHAT_TO_DO =
            "; put there what this prints: printf %s \"$password\" | sha256sum; or the word " + CERTIFICATE;
    private static final String MARK = "\uFEFF";
    private static final Pattern BLANKS = Pattern.compile("[\\p{Zs}\t]+");
    /** A name with a space, as in a certificate for a person. Quotes around other names are part of them. */
    private static final Pattern QUOTED_NAME = Pattern.compile("[ \\t]*\"([^\" ]+ [^\"]*)\"(?=[ \\t])");

    private static final Pattern HEX = Pattern.compile("[0-9a-fA-F]+");
    private static final Map<String, Permission> RANKS =
            Map.of("read", Permission.READ, "append", Permission.APPEND, "admin", Permission.ADMIN);

    private final Path path;
    private final Map<String, Users.User> users = new LinkedHashMap<>();
    private final Map<String, Integer> lines = new LinkedHashMap<>();
    private int line;

    private UsersFile(final Path path) {
        this.path = path;
    }

    /** @throws ConfigException names the file and, if it can be read, the line */
    static Users read(final Path path) {
        final byte[] bytes;
        try (InputStream in = Files.newInputStream(path)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (final IOException e) {
            throw new ConfigException(name(path), "can't be read: " + IoErrors.of(e));
        }
        return new UsersFile(path).parse(bytes);
    }

    /** The setting and its value, with which every message begins. */
    static String name(final Path path) {
        return Setting.USERS.settingName() + "=" + ConfigException.echo(path.toString());
    }

    private Users parse(final byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new ConfigException(name(path), "is no file of users: it has more than " + MAX_BYTES + " bytes");
        }
        final String text = text(bytes);
        for (final String each : text.substring(text.startsWith(MARK) ? 1 : 0).split("\r\n|\n|\r", -1)) {
            line++;
            parseLine(each);
        }
        return new Users(users);
    }

    private String text(final byte[] bytes) {
        for (final byte b : bytes) {
            if (b == 0) {
                throw new ConfigException(
                        name(path), "is no text, or in UTF-16, as Windows writes it; save it as UTF-8");
            }
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (final CharacterCodingException e) {
            throw new ConfigException(name(path), "is not in UTF-8; save it as that");
        }
    }

    private void parseLine(final String text) {
        final List<String> words = new ArrayList<>();
        final Matcher quoted = QUOTED_NAME.matcher(text);
        final boolean isQuoted = quoted.lookingAt();
        if (isQuoted) {
            words.add(quoted.group(1));
        }
        for (final String word : BLANKS.split(isQuoted ? text.substring(quoted.end()) : text)) {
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
        final Permission rank = words.size() < 2 ? null : RANKS.get(words.get(1));
        if (rank == null) {
            throw wrong("the second word must be read, append or admin, as in: app append " + CERTIFICATE);
        }
        // A line with a rank begins with a name, which may be shown.
        final String name = words.get(0);
        if (name.codePoints().anyMatch(UsersFile::isHidden)) {
            throw wrong(
                    "the name " + ConfigException.echo(name) + " holds a character that can't be seen; type it anew");
        }
        final Integer before = lines.putIfAbsent(name, line);
        if (before != null) {
            throw wrong("user " + ConfigException.echo(name) + " stands in line " + before
                    + " already; a second password goes behind the first one, into the same line");
        }
        users.put(name, user(name, rank, words.subList(2, words.size())));
    }

    /** A byte-order mark comes into the middle of a file that was put together from two. */
    private static boolean isHidden(final int character) {
        return Character.isISOControl(character) || Character.getType(character) == Character.FORMAT;
    }

    private Users.User user(final String name, final Permission rank, final List<String> proofs) {
        final List<String> passwords = new ArrayList<>();
        boolean hasCertificate = false;
        for (int i = 0; i < proofs.size(); i++) {
            final String proof = proofs.get(i);
            if (proof.equals(CERTIFICATE)) {
                hasCertificate = true;
            } else if (i == 0 || !proof.equals(STANDARD_INPUT)) {
                passwords.add(hash(name, proof));
            }
        }
        if (passwords.size() > MOST_PASSWORDS) {
            throw wrong("user " + ConfigException.echo(name) + " has " + passwords.size() + " passwords; at most "
                    + MOST_PASSWORDS + " are valid at a time");
        }
        if (passwords.isEmpty() && !hasCertificate) {
            throw wrong("user " + ConfigException.echo(name) + " has no password" + WHAT_TO_DO);
        }
        return new Users.User(name, rank, passwords, hasCertificate);
    }

    private String hash(final String name, final String word) {
        final boolean isHex = HEX.matcher(word).matches();
        if (!isHex || word.length() != HASH_DIGITS) {
            final String rule = isHex ? HASH_DIGITS + " digits, not " + word.length() : "hexadecimal digits only";
            throw wrong("what stands for the password of user " + ConfigException.echo(name)
                    + " is no SHA-256, which has " + rule + WHAT_TO_DO);
        }
        final String hash = word.toLowerCase(Locale.ROOT);
        if (hash.equals(Users.hash(new byte[0]))) {
            throw wrong("the password of user " + ConfigException.echo(name) + " is empty");
        }
        return hash;
    }

    private ConfigException wrong(final String what) {
        return new ConfigException(name(path) + ", line " + line, what);
    }
}
