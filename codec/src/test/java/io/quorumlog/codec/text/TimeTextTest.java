package io.quorumlog.codec.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class TimeTextTest {
    @ParameterizedTest
    @CsvSource({
        "0s, PT0S",
        "250ms, PT0.25S",
        "1h30m, PT90M",
        "1 h 30 min, PT90M",
        "1.5H, PT90M",
        "7d, P7D",
        "1w, P7D",
        "0.1ms, PT0.001S",
        "2592000000ms, P30D"
    })
    void durationIsTheSumOfItsParts(final String text, final Duration expected) {
        assertEquals(expected, TimeText.duration(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "30", "s", "1h30", "1M", "1y", "1GB", "-1s", "1,5s", "1.s", "1s!", "\u0661s"})
    void anythingElseIsRefused(final String text) {
        assertNull(TimeText.duration(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"9223372036854775807ms", "9999999999999999999w", "5000000000w5000000000w"})
    void durationThatCouldOverflowIsRefused(final String text) {
        assertNull(TimeText.duration(text));
    }
}
