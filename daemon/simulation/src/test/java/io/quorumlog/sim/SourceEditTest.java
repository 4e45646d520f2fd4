package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourceEditTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "a.b(1) && c",
                "a.b(1)&&c",
                "a\n        .b(\r\n\t1)\n    && c",
                "a.b(/* count= */ 1) // It's \"why\".\n && c"
            })
    void formattingAndCommentsDoNotMatter(final String code) {
        assertEquals("if (true) {}", replace("if (" + code + ") {}", "a.b(1) && c"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "// isDone\n",
                "/**\n * isDone\n */",
                "isDoneNow;",
                "f(\"\\\" isDone // \");",
                "f('\"', \"isDone\", '\\'');",
                "f(\"\"\"\n \" isDone /* \n\"\"\");"
            })
    void commentsLiteralsAndLongerNamesAreNoMatch(final String before) {
        assertEquals(before + " return true; /* \" */", replace(before + " return isDone; /* \" */", "isDone"));
    }

    @Test
    void textThatIsGoneAsksForAnUpdateOfTheRow() {
        assertRefused("A.java does not contain `a < b`", "return a <= b; // a < b", "a < b");
        assertRefused("A.java does not contain", "f(\"a  b\");", "f(\"a b\")");
    }

    @Test
    void ambiguousTextAsksForAnUpdateOfTheRow() {
        assertRefused("A.java has several matches for `f(a)`", "f(a); f(\n a);", "f(a)");
    }

    private static void assertRefused(final String reason, final String source, final String text) {
        final String message = assertThrows(IllegalStateException.class, () -> replace(source, text))
                .getMessage();
        assertTrue(message.startsWith(reason), message);
        assertTrue(message.contains("Update the row") && message.contains("Never change the product"), message);
    }

    private static String replace(final String source, final String text) {
        return SourceEdit.replace("A.java", source, text, "true");
    }
}
