package io.quorumlog.table;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.TableEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class TableEntryBuilderTest {
    private final TableEntryBuilder builder = new TableEntryBuilder();

    private static DirectBuffer bytes(final String text) {
        return new UnsafeBuffer(text.getBytes(US_ASCII));
    }

    private void put(final String key, final String value) {
        builder.put(bytes(key + value), key.length(), value.length());
    }

    /** Ends the entry, and lists its effects. */
    private List<String> finish() {
        final DirectBuffer payload = builder.finish(0);
        final List<String> effects = new ArrayList<>();
        int at = TableEntry.EFFECTS_OFFSET;
        while (at < builder.length()) {
            final int length = payload.getShort(at + TableEntry.KEY_LENGTH_OFFSET, LITTLE_ENDIAN)
                    + payload.getShort(at + TableEntry.VALUE_LENGTH_OFFSET, LITTLE_ENDIAN);
            final int key = at + TableEntry.EFFECT_HEADER_LENGTH;
            effects.add(payload.getByte(at) + " " + payload.getStringWithoutLengthAscii(key, length));
            at = key + length;
        }
        builder.clear();
        return effects;
    }

    @Test
    void keepsOnlyTheLastPutOfARowAndEveryOtherEffectInOrder() {
        put("first key", "=1");
        put("second key", "=1");
        builder.add(TableEntry.DELETE, bytes("first key"), 0, 9, 0);
        put("first key", "=22");
        put("first key", "=333");
        builder.add(TableEntry.PATCH, bytes("second key"), 0, 10, 1);
        builder.setValue(bytes(":"), 0, 1);

        assertEquals(List.of("1 second key=1", "3 first key", "1 first key=333", "2 second key:"), finish());
    }

    @Test
    void keepsRowsWhoseKeysDifferOnlyInTheMiddleOrInLength() {
        final List<String> keys = IntStream.range(0, 40)
                .mapToObj(i -> "xxxxxxxx" + (i < 20 ? Integer.toString(i) : "x".repeat(i)) + "xxxxxxxx")
                .toList();
        keys.forEach(key -> put(key, ""));

        assertEquals(keys.stream().map(key -> "1 " + key).toList(), finish());
    }

    @Test
    void forgetsThePutsOfTheLastEntry() {
        put("first key", "=1");
        finish();
        put("first key", "=2");

        assertEquals(List.of("1 first key=2"), finish());
    }
}
