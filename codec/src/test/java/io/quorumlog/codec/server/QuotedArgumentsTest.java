package io.quorumlog.codec.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class QuotedArgumentsTest {
    static Stream<Arguments> lines() {
        return Stream.of(
                arguments("XADD s * note \"hello big world\"", "XADD|s|*|note|hello big world"),
                arguments("del 'a b'\t\"\" '' ", "del|a b||"),
                arguments("DEL \"\\n\\r\\t\\b\\a\\xfF\\\"\\\\\\xg\"", "DEL|\n\r\t\b\007\377\"\\xg"),
                arguments("DEL 'it\\'s \\n \"'", "DEL|it's \\n \""),
                arguments("DEL 'tis {\"a\":1} \"a\"b \"c d\"", "DEL|'tis|{\"a\":1}|\"a\"b|c d"),
                arguments("DEL \"a b\\", "DEL|\"a|b\\"),
                arguments("DEL \"\\x4", "DEL|\"\\x4"),
                arguments("DEL '" + "a ".repeat(2000) + "'", "DEL|" + "a ".repeat(2000)),
                arguments("APPEND \"a b\"", "APPEND|\"a b\""),
                arguments("APPENDIF 1 'a b'", "APPENDIF|1|'a b'"));
    }

    @ParameterizedTest
    @MethodSource("lines")
    void onlyWholeArgumentsOfStreamCommandsAreUnquoted(final String line, final String expected) {
        final RequestParser parser = new RequestParser(1024);
        final UnsafeBuffer buffer = new UnsafeBuffer(("xx" + line + "\r\n").getBytes(ISO_8859_1));
        // A request that has to wait is parsed again.
        for (int attempt = 0; attempt < 2; attempt++) {
            assertEquals(RequestParser.Result.REQUEST, parser.parse(buffer, 2, buffer.capacity()));
            assertEquals(line.length() + 2, parser.consumed());
            assertEquals(
                    List.of(expected.split("\\|", -1)),
                    IntStream.range(0, parser.request().argumentCount())
                            .mapToObj(i -> new String(parser.request().argumentBytes(i), ISO_8859_1))
                            .toList());
        }
    }
}
