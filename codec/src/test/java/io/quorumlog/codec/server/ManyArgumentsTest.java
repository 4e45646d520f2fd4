package io.quorumlog.codec.server;

import static io.quorumlog.codec.server.RespLimits.MAX_ARGUMENTS;
import static io.quorumlog.codec.server.RespLimits.MAX_STREAM_ARGUMENTS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.RequestParser.Result;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManyArgumentsTest {
    private static final String PREFIX = "consumed before";

    private final RequestParser parser = new RequestParser(1024 * 1024);

    private static String argument(final int i, final int count) {
        return i % 7 == 0 ? "" : "\r\n$" + i + "x".repeat(i % 100 == 1 ? 200 : count % 5);
    }

    private Result parse(final String command, final int count) {
        final StringBuilder text = new StringBuilder(PREFIX + "*" + count + "\r\n");
        for (int i = 0; i < count; i++) {
            final String word = i == 0 ? command : argument(i, count);
            text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        return parser.parse(new UnsafeBuffer(text.toString().getBytes(US_ASCII)), PREFIX.length(), text.length());
    }

    @Test
    void argumentsOfAStreamCommandAreFoundInAnyOrder() {
        parser.holdLongLists(8 << 20);
        for (final int count : new int[] {MAX_STREAM_ARGUMENTS, MAX_ARGUMENTS + 1, MAX_ARGUMENTS + 2, 10_002}) {
            assertEquals(Result.REQUEST, parse("xdel", count));
            assertEquals(count, parser.request().argumentCount());
            for (int i = 1; i < count; i++) {
                for (final int at : new int[] {count - i, i, 1 + i * 7919 % (count - 1)}) {
                    assertEquals(
                            argument(at, count), new String(parser.request().argumentBytes(at), US_ASCII));
                }
            }
        }
    }

    @Test
    void longerStreamCommandIsSkipped() {
        parser.holdLongLists(8 << 20);
        assertEquals(Result.OVERSIZE, parse("XDEL", MAX_STREAM_ARGUMENTS + 1));
        assertEquals(Command.XDEL, parser.request().command());
        assertEquals(Result.REQUEST, parse("COMMAND", MAX_ARGUMENTS));
    }

    @ParameterizedTest
    @CsvSource({"COMMAND, 1025", "APPEND, 1025", "UNKNOWN, 1025", "SUBSCRIBE, 20000"})
    void otherCommandsKeepTheirLimit(final String command, final int count) {
        assertEquals(Result.PROTOCOL_ERROR, parse(command, count));
        assertEquals("invalid multibulk length", parser.error());
    }

    @ParameterizedTest
    @CsvSource({"1023, REQUEST", "1024, PROTOCOL_ERROR"})
    void keysOfALineAreNeverMerged(final int keys, final Result expected) {
        final byte[] line = ("DEL" + " k".repeat(keys) + "\r\n").getBytes(US_ASCII);
        assertEquals(expected, parser.parse(new UnsafeBuffer(line), 0, line.length));
    }

    @Test
    void longListIsSkippedUnlessItsBytesAreAllowed() {
        assertEquals(Result.OVERSIZE, parse("XDEL", 100_000));
        parser.holdLongLists(8 << 20);
        assertEquals(Result.REQUEST, parse("XDEL", 100_000));
    }
}
