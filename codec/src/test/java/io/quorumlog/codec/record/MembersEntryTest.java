package io.quorumlog.codec.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.quorumlog.codec.record.MembersEntry.Member;
import io.quorumlog.codec.text.HostPort;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class MembersEntryTest {
    private static final Member VOTER = new Member(1, false, 0, "a:1", "a:2");
    private static final MembersEntry ENTRY =
            new MembersEntry(7, List.of(new Member(65_535, true, 1, "b:1", "b:2"), VOTER), List.of(3));

    private static MembersEntry decode(final byte[] bytes) {
        return MembersEntry.decode(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    @Test
    void layoutIsFixed() {
        assertEquals(
                "0700000000000000" + "0200" + "0100000000" + "0300613a31" + "0300613a32" + "ffff010100" + "0300623a31"
                        + "0300623a32" + "01000300",
                HexFormat.of().formatHex(ENTRY.encode()));
        assertEquals(ENTRY, decode(ENTRY.encode()));
    }

    @Test
    void everyOtherLengthIsInvalid() {
        final byte[] bytes = ENTRY.encode();
        for (int length = 0; length < bytes.length + 4; length++) {
            assertEquals(length == bytes.length, decode(Arrays.copyOf(bytes, length)) != null, "length " + length);
        }
    }

    @Test
    void inconsistentMembersAreInvalid() {
        assertNull(decode(ENTRY.without(1).encode()), "no voter");
        assertNull(decode(new MembersEntry(0, List.of(VOTER, VOTER), List.of()).encode()), "an ID twice");
        assertNull(decode(new MembersEntry(0, List.of(VOTER), List.of(1)).encode()), "a removed member");
        assertNull(decode(ENTRY.with(VOTER.replacing(9)).encode()), "replaces nobody");
        assertNull(decode(ENTRY.with(new Member(2, false, 0, "a", "a:2")).encode()), "no port");
    }

    @Test
    void largestEntryHasTheMaximumLength() {
        final String address = "a".repeat(HostPort.MAX_LENGTH - 2) + ":1";
        final MembersEntry largest = new MembersEntry(
                0,
                IntStream.rangeClosed(1, MembersEntry.MAX_MEMBERS)
                        .mapToObj(id -> new Member(id, false, 0, address, address))
                        .toList(),
                IntStream.range(100, 100 + MembersEntry.MAX_REMOVED).boxed().toList());

        assertEquals(MembersEntry.MAX_LENGTH, largest.encode().length);
        assertEquals(largest, decode(largest.encode()));
    }
}
