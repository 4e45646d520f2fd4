package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.Credentials;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.Reasons;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Stands in for an error in the log, because a logging framework prints the messages in a stack trace as they are. */
final class EscapedError extends Exception {
    private static final long serialVersionUID = 1L;

    /** This bounds the work for causes that are generated without end. */
    private static final int MAX_PARTS = 1000;

    private EscapedError(final Throwable original) {
        super(safe(Reasons.textOf(original)));
        setStackTrace(original.getStackTrace());
    }

    /** Returns the error itself if its trace needs no escape and no mask, so that the application's log sees its class. */
    static Throwable ifNeeded(final Throwable error) {
        final List<Throwable> parts = partsOf(error);
        if (parts.stream().map(Reasons::textOf).allMatch(text -> safe(text).equals(text))) {
            return error;
        }
        final IdentityHashMap<Throwable, Throwable> copies = new IdentityHashMap<>();
        parts.forEach(part -> copies.put(part, new EscapedError(part)));
        copies.forEach((part, copy) -> {
            copiesOf(Stream.ofNullable(part.getCause()), copy, copies).forEach(copy::initCause);
            copiesOf(Stream.of(part.getSuppressed()), copy, copies).forEach(copy::addSuppressed);
        });
        return copies.getOrDefault(error, error);
    }

    private static String safe(final String text) {
        return Log.escape(Credentials.mask(text));
    }

    /** Returns the error, its causes and its suppressed errors, each once. */
    private static List<Throwable> partsOf(final Throwable error) {
        final List<Throwable> parts = new ArrayList<>(List.of(error));
        final Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        seen.add(error);
        for (int i = 0; i < parts.size() && parts.size() < MAX_PARTS; i++) {
            final Throwable part = parts.get(i);
            Stream.concat(Stream.ofNullable(part.getCause()), Stream.of(part.getSuppressed()))
                    .filter(seen::add)
                    .forEach(parts::add);
        }
        return parts;
    }

    private static Stream<Throwable> copiesOf(
            final Stream<Throwable> originals, final Throwable owner, final Map<Throwable, Throwable> copies) {
        return originals.map(each -> copies.getOrDefault(each, owner)).filter(copy -> !copy.equals(owner));
    }

    /** The message starts with the original's class. */
    @Override
    @SuppressWarnings("OverrideThrowableToString") // The trace should read like the original's.
    public String toString() {
        return String.valueOf(getMessage());
    }
}
