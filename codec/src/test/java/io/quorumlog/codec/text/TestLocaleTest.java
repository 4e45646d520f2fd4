package io.quorumlog.codec.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** Explains a missing locale in the first module with tests. Later tests would only report an invalid path. */
final class TestLocaleTest {
    @Test
    void fileNamesAreUtf8() {
        assertEquals(
                "UTF-8",
                System.getProperty("sun.jnu.encoding"),
                "LC_ALL=" + System.getenv("LC_ALL")
                        + " is not an installed UTF-8 locale; choose one from 'locale -a' with -Dtest.locale=NAME");
    }
}
