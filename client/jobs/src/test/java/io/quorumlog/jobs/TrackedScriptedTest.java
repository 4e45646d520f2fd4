package io.quorumlog.jobs;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/** Adds what the scripted tests of tracked jobs share. */
public abstract class TrackedScriptedTest extends ScriptedTest {
    static final String ID = "7000:k";
    static final List<String> MESSAGE = List.of("job-serial", "7000", "job-key", "k");

    public static Reply error(final String text) {
        return new Reply.Failure(text);
    }

    static List<Object> brief(final String state) {
        return List.of("state", state, "position", "queue:1-0", "serial", "7000");
    }

    static List<Object> full(final String state, final String... fields) {
        final List<Object> values = new ArrayList<>(brief(state));
        values.addAll(List.of("message", message(fields)));
        return values;
    }

    static List<Object> message(final String... fields) {
        return List.of("1-0", Stream.concat(MESSAGE.stream(), Stream.of(fields)).toList());
    }

    public static <T extends Throwable> T assertFails(final Class<T> type, final String part, final Executable call) {
        final T error = assertThrows(type, call);
        assertTrue(String.valueOf(error.getMessage()).contains(part), error::toString);
        return error;
    }
}
