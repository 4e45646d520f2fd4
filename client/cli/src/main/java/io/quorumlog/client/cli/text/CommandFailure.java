package io.quorumlog.client.cli.text;

import io.quorumlog.client.AccessException;
import io.quorumlog.client.UncertainException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A command failed because of what was typed, or of what the node answered. The library does not throw this. */
@NullMarked
public final class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The messages, of the client or of a node, that the right form of the command helps with. */
    private static final Pattern USAGE_ERROR = Pattern.compile(
            "wrong number of arguments|invalid arguments|syntax error"
                    + "|Invalid stream ID|not an integer|not a message ID|unknown subcommand|Unbalanced|whole number|Missing GROUP",
            Pattern.CASE_INSENSITIVE);

    /** The commands for streams, by those of the plain log that are easily taken for them. */
    private static final Map<String, String> FOR_STREAMS =
            Map.of("tail", "xtail STREAM", "read", "xrange STREAM", "trim", "xtrim STREAM maxlen N");

    private final int status;

    public CommandFailure(@Nullable String message) {
        this(message, 1);
    }

    public CommandFailure(@Nullable final String message, final int status) {
        super(message);
        this.status = status;
    }

    /** The exit status for a failure. */
    public static int status(final RuntimeException e) {
        return e instanceof CommandFailure failure ? failure.status : 1;
    }

    /** What went wrong with a command, and its right form if the words were at fault. */
    public static String inWords(final RuntimeException e, final List<byte[]> words) {
        final String text = inWords(e);
        if (text.startsWith("NOGROUP")) {
            return text + "; groups lists the groups, and xgroup create makes one";
        }
        final String meant = words.size() > 1 ? FOR_STREAMS.get(Words.command(words)) : null;
        if (meant != null && Words.text(words.get(1)).matches("(?s)[^-$@0-9].*")) {
            return text + "; " + Words.command(words) + " is for the plain log; for a stream, use " + meant;
        }
        if (text.startsWith("no leader found") && Words.command(words).matches("read|tail")) {
            return text + "; to read the entries that one node has, add stale";
        }
        return USAGE_ERROR.matcher(text).find() ? text + HelpText.usage(words) : text;
    }

    /** What went wrong, in words for a person; one line. */
    public static String inWords(RuntimeException e) {
        if (e instanceof UncertainException) {
            return e.getMessage() + "; the entry may or may not be in the log: check before you retry";
        }
        return e.getMessage() + (e instanceof AccessException ? advice(String.valueOf(e.getMessage())) : "");
    }

    private static String advice(String refusal) {
        if (refusal.contains("NOAUTH")) {
            return " Authenticate with --user NAME or --tls-cert FILE";
        }
        return refusal.contains("TLS only") ? "; connect with --tls-ca FILE" : "";
    }
}
