package io.quorumlog.client.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSpacesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "customerId": 4711          | "customerId":4711
            '  "customerId" : 4711, '   | "customerId":4711,
            "note": "a, b: $1 c"        | "note":"a, b: $1 c"
            "note": "a\\", b", "n": 1   | "note":"a\\", b","n":1
            "path": "c:\\\\", "n": 1    | "path":"c:\\\\","n":1
            name": "Müller, Ada         | name":"Müller, Ada
            '{\n  "ids": [ 1, 2 ]\n}'   | {"ids":[1,2]}
            """)
    void spacesOutsideStringsAreRemoved(final String text, final String compact) {
        assertEquals(Optional.of(compact), JsonSpaces.remove(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "Error: refused, twice", "\"id\":4711", "\"Müller, Ada\"", "[Errno 111] refused"})
    void otherTextGetsNoSuggestion(final String text) {
        assertEquals(Optional.empty(), JsonSpaces.remove(text));
    }
}
