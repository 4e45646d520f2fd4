package io.quorumlog.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlobPatternTest {
    private static boolean matches(final String pattern, final String text) {
        return GlobPattern.matches(
                pattern.getBytes(StandardCharsets.ISO_8859_1), text.getBytes(StandardCharsets.ISO_8859_1));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "* +sdown true",
                "** +sdown true",
                "*sdown +sdown true",
                "*down* +sdown true",
                "*o*n +sdown true",
                "*s*s*n +sdown false",
                "*x +sdown false",
                "+sdown +sdown true",
                "+sdown +sdowns false",
                "+sdowns +sdown false",
                "sdown +sdown false",
                "switch-master +switch-master false",
                "?sdown +sdown true",
                "?+sdown +sdown false",
                "+sdown? +sdown false",
                "[-+]sdown +sdown true",
                "[-+]sdown -sdown true",
                "[-+]sdown *sdown false",
                "[^-]sdown +sdown true",
                "[^-]sdown -sdown false",
                "+[a-t]down +sdown true",
                "+[t-a]down +sdown true",
                "+[a-r]down +sdown false",
                "+[a-rs]down +sdown true",
                "+[s-]down +-down true",
                "[\\]+]sdown +sdown true",
                "[\\]+]sdown ]sdown true",
                "[]+sdown +sdown false",
                "+sdow[mn +sdown true",
                "+sdow[ +sdown false",
                "+sdow[^ +sdown true",
                "\\+sdown +sdown true",
                "\\*down +sdown false",
                "\\*down *down true",
                "+sdow\\ +sdow\\ true",
                "*[a-z]n +sdown true",
            })
    void patternsAreThoseOfRedis(final String pattern, final String text, final boolean matches) {
        assertEquals(matches, matches(pattern, text), pattern);
    }

    @Test
    void emptyPatternMatchesNothingButNothing() {
        assertEquals(true, matches("", ""));
        assertEquals(true, matches("*", ""));
        assertFalse(matches("", "x"));
        assertFalse(matches("?", ""));
    }

    /** Where each star tried every length for each of the others, this would take years. */
    @Test
    void manyStarsTakeNoTime() {
        assertTimeoutPreemptively(
                Duration.ofSeconds(10), () -> assertFalse(matches("*a".repeat(60) + "b", "a".repeat(10_000))));
    }
}
