package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class LongLineTest {
    @Test
    void everyKeyOfALongLineIsAWordOfItsOwn() {
        final List<byte[]> words = Filter.words(("del" + " key".repeat(2000) + " ").getBytes(US_ASCII), false);

        assertEquals(2001, words.size());
        assertEquals("key", new String(words.get(2000), US_ASCII));
    }
}
