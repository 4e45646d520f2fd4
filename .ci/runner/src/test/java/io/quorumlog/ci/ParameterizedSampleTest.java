package io.quorumlog.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A class for {@link TestLauncherTest} to list. */
@Tag("template")
@ParameterizedClass
@ValueSource(ints = 1)
record ParameterizedSampleTest(int number) {
    @Test
    void passes() {
        assertEquals(1, number);
    }
}
