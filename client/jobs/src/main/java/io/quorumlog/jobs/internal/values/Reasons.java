package io.quorumlog.jobs.internal.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.JobFailure;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns what a handler has thrown into the reason that an operator sees. */
public final class Reasons {
    /** The server keeps no more. */
    private static final int MAX_BYTES = 1024;

    private static final int WRAPPER_CHARS = 200;
    private static final int MAX_CAUSES = 20;
    private static final String CAUSED_BY = "; caused by ";
    private static final String CUT_MARK = "...";

    private Reasons() {}

    public static String of(final Throwable error) {
        final String chosen = JobFailure.find(error).map(Throwable::getMessage).orElse("");
        return cut(chosen.isEmpty() ? withRootCause(error) : Credentials.mask(chosen));
    }

    /** It counts bytes, including those of the mark, so that the server never cuts that off. */
    public static String cut(final String text) {
        return cut(text, MAX_BYTES);
    }

    public static String cut(final String text, final int maxBytes) {
        final byte[] bytes =
                text.substring(0, Math.min(text.length(), maxBytes + 1)).getBytes(UTF_8);
        if (bytes.length <= maxBytes) {
            return text;
        }
        int end = maxBytes - CUT_MARK.length();
        while (isInsideCharacter(bytes[end])) {
            end--;
        }
        return new String(bytes, 0, end, UTF_8) + CUT_MARK;
    }

    private static boolean isInsideCharacter(final byte value) {
        return (value & 0xc0) == 0x80;
    }

    /** Returns the error, and then each cause that a future has only passed on. */
    public static Stream<Throwable> throughFutures(final Throwable error) {
        return Stream.iterate(error, Objects::nonNull, each -> isFromFuture(each) ? each.getCause() : null)
                .limit(MAX_CAUSES);
    }

    private static boolean isFromFuture(final Throwable error) {
        return error instanceof CompletionException || error instanceof ExecutionException;
    }

    /** Whether the error is the given cause, or wraps it. */
    public static boolean isCausedBy(final Throwable error, final @Nullable Throwable cause) {
        Throwable each = error;
        for (int i = 0; i < MAX_CAUSES && each != null; i++) {
            if (each.equals(cause)) {
                return true;
            }
            each = each.getCause();
        }
        return false;
    }

    private static String withRootCause(final Throwable error) {
        Throwable root = error;
        // The causes can form a cycle.
        for (int i = 0; i < MAX_CAUSES && root.getCause() != null; i++) {
            root = root.getCause();
        }
        final String text = summary(error);
        final String cause = summary(root);
        final boolean isTooLong =
                text.length() > WRAPPER_CHARS && (text + CAUSED_BY + cause).getBytes(UTF_8).length > MAX_BYTES;
        final String wrapper = isTooLong ? text.substring(0, WRAPPER_CHARS) + CUT_MARK : text;
        return text.equals(cause) || wrapper.contains(cause) ? text : wrapper + CAUSED_BY + cause;
    }

    private static String summary(final Throwable error) {
        return cut(Credentials.mask(textOf(error)));
    }

    /** Returns the error's class and message, even if its own methods fail. */
    public static String textOf(final Throwable error) {
        try {
            return String.valueOf(error.toString());
        } catch (RuntimeException | StackOverflowError e) {
            return error.getClass().getName();
        }
    }
}
