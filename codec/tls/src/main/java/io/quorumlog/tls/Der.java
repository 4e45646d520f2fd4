package io.quorumlog.tls;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** One value in ASN.1's DER encoding. The JDK has no public parser, and keys and names need very little of one. */
record Der(int tag, byte[] content) {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int SEQUENCE = 0x30;

    private static final int LONG_LENGTH = 0x80;
    private static final int MAX_LENGTH_BYTES = 3;

    /** The elements of an encoded SEQUENCE; empty if the bytes are anything else. */
    static List<Der> sequence(final byte[] encoded) {
        final List<Der> values = values(encoded);
        return !values.isEmpty() && values.get(0).tag == SEQUENCE
                ? values.get(0).elements()
                : List.of();
    }

    /** The elements of this SEQUENCE or SET. */
    List<Der> elements() {
        return values(content);
    }

    /** Consecutive values, up to the first one that is malformed. */
    private static List<Der> values(final byte[] bytes) {
        final List<Der> values = new ArrayList<>();
        int at = 0;
        while (bytes.length - at >= 2) {
            final int tag = bytes[at++] & 0xFF;
            int length = bytes[at++] & 0xFF;
            if (length >= LONG_LENGTH) {
                final int count = length - LONG_LENGTH;
                if (count > MAX_LENGTH_BYTES || count > bytes.length - at) {
                    break;
                }
                length = 0;
                for (int i = 0; i < count; i++) {
                    length = length << 8 | bytes[at++] & 0xFF;
                }
            }
            if (length > bytes.length - at) {
                break;
            }
            values.add(new Der(tag, Arrays.copyOfRange(bytes, at, at + length)));
            at += length;
        }
        return values;
    }

    static byte[] encodeSequence(final Der... elements) {
        final ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (final Der element : elements) {
            content.writeBytes(element.encode());
        }
        return new Der(SEQUENCE, content.toByteArray()).encode();
    }

    private byte[] encode() {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length < LONG_LENGTH) {
            out.write(content.length);
        } else {
            final int count = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / 8;
            out.write(LONG_LENGTH + count);
            for (int i = count - 1; i >= 0; i--) {
                out.write(content.length >> 8 * i);
            }
        }
        out.writeBytes(content);
        return out.toByteArray();
    }
}
