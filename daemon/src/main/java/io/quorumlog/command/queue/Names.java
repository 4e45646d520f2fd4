package io.quorumlog.command.queue;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.agrona.concurrent.UnsafeBuffer;

/** The names that belong to a queue by convention, and the conversions between a name and its bytes. */
final class Names {
    static final String DEFAULT_GROUP = "workers";
    static final String ON_DEAD_PREFIX = "on-dead:";

    private Names() {}

    static String deadLetters(final String queue) {
        return queue + ":dead";
    }

    static String schedule(final String queue) {
        return queue + ":scheduled";
    }

    static String outcomes(final String queue) {
        return queue + ":outcomes";
    }

    static String of(final byte[] name) {
        return new String(name, ISO_8859_1);
    }

    static String of(final UnsafeBuffer name) {
        return of(name.byteArray());
    }

    static byte[] bytes(final String name) {
        return name.getBytes(ISO_8859_1);
    }

    static UnsafeBuffer buffer(final String name) {
        return new UnsafeBuffer(bytes(name));
    }

    /** Returns the name as an error shows it. */
    static String shown(final String name) {
        return new String(bytes(name), UTF_8);
    }

    static String quoted(final String name) {
        return "'" + shown(name) + "'";
    }
}
