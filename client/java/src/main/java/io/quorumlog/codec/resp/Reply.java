package io.quorumlog.codec.resp;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** A reply from a node. Replies are immutable, except for the bytes of a {@link Bulk}, which the caller owns. */
public sealed interface Reply {
    /** A simple string, such as {@code +OK}. */
    record Simple(String text) implements Reply {}

    /** An error reply, {@code -CODE message}. The text begins with the error code. */
    record Failure(String text) implements Reply {
        /** Returns the error code, such as {@code ERR} or {@code NOTLEADER}. */
        public String code() {
            int blank = text.indexOf(' ');
            return blank < 0 ? text : text.substring(0, blank);
        }

        /** Returns the text after the error code. */
        public String message() {
            int blank = text.indexOf(' ');
            return blank < 0 ? "" : text.substring(blank + 1);
        }
    }

    /** An integer, such as {@code :42}. */
    record Number(long value) implements Reply {}

    /** A bulk string, which can hold arbitrary bytes. */
    record Bulk(byte[] bytes) implements Reply {
        /** Returns the bytes decoded as UTF-8. */
        public String text() {
            return new String(bytes, StandardCharsets.UTF_8);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Bulk bulk && Arrays.equals(bytes, bulk.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }

        @Override
        public String toString() {
            return "Bulk[" + bytes.length + " bytes]";
        }
    }

    /** An array of replies. */
    record Array(List<Reply> values) implements Reply {}

    /** A null bulk string or null array. */
    record Nothing() implements Reply {}
}
