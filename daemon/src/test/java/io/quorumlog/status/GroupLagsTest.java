package io.quorumlog.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** Prometheus rejects a whole scrape for invalid UTF-8, and drops a series whose labels repeat. */
class GroupLagsTest {
    private static String text(final String name) {
        final byte[] bytes = name.getBytes(UTF_8);
        return GroupLags.text(bytes, bytes.length);
    }

    @Test
    void printableNamesStay() {
        assertEquals("", text(""));
        assertEquals("{größe}: \"a\"", text("{größe}: \"a\""));
    }

    @Test
    void otherNamesAreEscapedAndStayDistinct() {
        assertEquals("a\\xff", GroupLags.text(new byte[] {'a', (byte) 0xff, 'b'}, 2));
        assertEquals("a\\x5cxff", text("a\\xff"));
        assertEquals("a\\xef\\xbf\\xbd", text("a" + Character.toString(0xFFFD)));
        assertEquals("\\xc3\\xb6\\x0a\\x00", text("ö\n\0"));
        assertEquals("\\xe2\\x80\\xaea", text(Character.toString(0x202E) + "a"));
    }
}
