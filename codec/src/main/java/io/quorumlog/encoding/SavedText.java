package io.quorumlog.encoding;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.NullMarked;

/**
 * A text as an editor or a shell has saved it. Programs on Windows often start it with a byte-order mark.
 *
 * @param charset the one that the mark names, or UTF-8 if there is no mark
 * @param bytes everything after the mark, unchanged
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent")
public record SavedText(Charset charset, byte[] bytes) {
    public static SavedText of(final byte[] saved) throws IOException {
        try (BOMInputStream in = BOMInputStream.builder()
                .setByteArray(saved)
                .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
                .get()) {
            return new SavedText(Charsets.toCharset(in.getBOMCharsetName(), StandardCharsets.UTF_8), in.readAllBytes());
        }
    }
}
