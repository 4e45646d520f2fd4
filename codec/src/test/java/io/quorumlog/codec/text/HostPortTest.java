package io.quorumlog.codec.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.Inet6Address;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class HostPortTest {
    @ParameterizedTest
    @CsvSource({
        "a:1, a, 1",
        "1a_b:1, 1a_b, 1",
        "node-1.example.org.:65535, node-1.example.org., 65535",
        "10.0.0.255:80, 10.0.0.255, 80",
        "[::1]:1, ::1, 1",
        "[::ffff:10.0.0.1]:1, ::ffff:10.0.0.1, 1",
        "[fe80::1%no-such-interface]:1, fe80::1%no-such-interface, 1"
    })
    void addressIsPrintedAsItIsParsed(final String text, final String host, final int port) {
        final HostPort address = new HostPort(host, port);

        assertEquals(address, HostPort.parse(text));
        assertEquals(text, address.toString());
        assertTrue(HostPort.isValid(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a",
                ":1",
                "a:0",
                "a:65536",
                "a:4294967297",
                "10.0.0.256:1",
                "1.2.3:1",
                "::1:1",
                "[a]:1",
                "a b:1",
                "a,b:1",
                "a:1:2"
            })
    void wrongSyntaxIsRefusedEverywhere(final String text) {
        assertNull(HostPort.parse(text));
        assertFalse(HostPort.isValid(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a..b:1", "a..:1", "[1:2]:1"})
    void impossibleHostIsRefusedFromAUserButReadFromALog(final String text) {
        assertNull(HostPort.parse(text));
        assertTrue(HostPort.isValid(text));
        assertEquals(text, HostPort.of(text).toString());
    }

    @Test
    void ipv6AddressesAreThoseOfTheJdk() {
        final List<String> halves = List.of(
                "", "1", "aB", "fffff", "1:2:3", "1:2:3:4", "1:2:3:4:5:6", "1:2:3:4:5:6:7", "1::2", "1.2.3.4", "1.2.3");
        for (final String first : halves) {
            for (final String second : halves) {
                for (final String colons : List.of(":", "::", ":::")) {
                    final String host = first + colons + second;
                    assertEquals(isLiteral(host), HostPort.parse("[" + host + "]:1") != null, host);
                }
            }
        }
    }

    private static boolean isLiteral(final String host) {
        try {
            return Inet6Address.ofLiteral(host) != null;
        } catch (final IllegalArgumentException refused) {
            return false;
        }
    }

    @Test
    void lengthsAreLimitedAsInDns() {
        final String longest = "a".repeat(63) + ".a".repeat(95);

        assertNotNull(HostPort.parse(longest + ".:65535"));
        assertNull(HostPort.parse(longest + "a:1"));
        assertNull(HostPort.parse("a".repeat(64) + ":1"));
        assertNull(HostPort.parse("[::1%" + "a".repeat(64) + "]:1"));
    }

    @Test
    void portIsStoredWithoutLeadingZeros() {
        assertEquals(new HostPort("a", 80), HostPort.parse("a:080"));
        assertFalse(HostPort.isValid("a:080"));
    }
}
