package io.quorumlog.codec.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sender's addresses, which follow all that version 0.3 reads of a handshake. */
class HandshakeAddressesTest {
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Handshake.MAX_LENGTH]);

    private Handshake withoutAddresses(final int members) {
        final Handshake handshake = new Handshake()
                .wrapAndEncode(buffer, 0, 1, 8)
                .members(IntStream.rangeClosed(1, members).toArray())
                .levels(Level.NEWEST, Level.NEWEST)
                .settings(1024, 300, false)
                .retention(0, 0)
                .extension(Level.NEWEST, 0);
        IntStream.rangeClosed(2, members).forEach(id -> handshake.addPeer(id, 1, 2, 3));
        return handshake;
    }

    private List<String> received() {
        final FrameReader reader = new FrameReader(new PeerLimits(1024));
        return ((Handshake) reader.message(buffer, 0, reader.frameLength(buffer, 0, buffer.capacity()))).addresses();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 11})
    void longestHostNamesFit(final int members) {
        final String host = ("h".repeat(60) + ".").repeat(4) + "example";

        withoutAddresses(members).addresses(host + ":75", host + ":65");

        assertEquals(List.of(host + ":75", host + ":65"), received());
    }

    @Test
    void shorterFrameHasNoAddresses() {
        final Handshake handshake = withoutAddresses(3);
        final int releasedLength = handshake.frameLength();
        handshake.addresses("[::1]:7500", "[::1]:6500");
        assertEquals(List.of("[::1]:7500", "[::1]:6500"), received());

        for (int length = handshake.frameLength() - 1; length >= releasedLength; length--) {
            handshake.frameLength(length);
            assertEquals(List.of(), received());
        }
    }

    @Test
    void invalidOrOversizedAddressesAreLeftOut() {
        for (final String peer : List.of("", "host", "a:1 b:2", "a\r\n:1", "h".repeat(Handshake.MAX_LENGTH) + ":1")) {
            withoutAddresses(3).addresses(peer, "host:6500");
            assertEquals(List.of(), received());
        }
    }
}
