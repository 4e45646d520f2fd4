package io.quorumlog.client.cli.cluster;

import java.nio.charset.StandardCharsets;

/**
 * Converts between text and raw strings, which hold one byte per character. A setting may be in any charset, and must
 * reach the node unchanged.
 */
final class RawText {
    private RawText() {}

    static String encode(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    static String decode(String raw) {
        return new String(raw.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
}
