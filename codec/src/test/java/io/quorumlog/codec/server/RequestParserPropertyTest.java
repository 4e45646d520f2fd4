package io.quorumlog.codec.server;

import static io.quorumlog.codec.server.Bytes.array;
import static io.quorumlog.codec.server.Bytes.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.seeds.Any;
import io.quorumlog.seeds.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** However the bytes are cut, whatever they are: the same results as {@link SlowParser}, and nothing else. */
class RequestParserPropertyTest {
    private static final int MAX_PAYLOAD = 20;

    private static final String[] WORDS = {
        "APPEND", "APPENX", "appendIF", "PING", "READ", "ECHO", "GET", "x", "", "7", "/", "HTTP/1.1"
    };
    private static final String[] PIECES = {
        "*", "$", "\r", "\n", "\r\n", "*2\r\n", "$3\r\n", "*9", "$1", "-1", "0", "12", "*2\r\n$6\r\nAPPEND\r\n$"
    };

    /** Whole ones, and some that lack something. */
    private static final String[] PROXY_HEADERS = {
        "PROXY TCP4 192.0.2.1 192.0.2.2 1111 6500\r\n",
        "PROXY TCP6 ",
        "PROXY UNKNOWN",
        "PROXY UNKNOWN\r\n",
        "PROXY TCP4\r\n",
        "\r\n\r\n\0\r\nQUIT\n!\21\0\f",
        "\r\n\r\n",
        "\r\n\r\n\0\n",
        "\r\n\r\n\r\n\0\r\n"
    };

    private static final String STREAM = "PING\r\n"
            + array("APPEND", "a\r\nb\0")
            + "\n \t\r\n*0\r\n"
            + "appendif  12 two  words \n"
            + array("APPENDIF", "7", "x".repeat(30))
            + array("APPENX", "7")
            + array("APPENDONCE", "12", "3", "z")
            + array("READ", "1", "COUNT", "10")
            + "APPEND " + "y".repeat(30) + "\r\n"
            + array("")
            + "Host: x\r\nAPPEND evil\r\n";

    @Test
    void everySplitPointGivesTheSame() {
        byte[] input = bytes(STREAM);
        List<String> expected = SlowParser.found(MAX_PAYLOAD, input);

        assertEquals(13, expected.size());
        for (int first = 0; first <= input.length; first++) {
            for (int second = 0; second <= input.length - first; second++) {
                assertEquals(expected, ParserDriver.found(MAX_PAYLOAD, input, first, second), first + "," + second);
            }
        }
    }

    @Test
    void aByteAtATimeGivesTheSame() {
        byte[] input = bytes(STREAM);
        int[] single = new int[input.length];
        Arrays.fill(single, 1);

        assertEquals(SlowParser.found(MAX_PAYLOAD, input), ParserDriver.found(MAX_PAYLOAD, input, single));
    }

    /** Short arguments are taken at once if they have arrived whole. */
    @Test
    void shortArgumentsGiveTheSameWholeAsAByteAtATime() {
        Seeds.run(1000, random -> {
            String[] arguments = new String[Any.between(random, 2, 6)];
            Arrays.setAll(arguments, i -> "7".repeat(Any.of(random, 0, 1, 2, 9, 10, 11, 20, 21, 99, 100)));
            arguments[0] = Any.of(random, "APPEND", "APPENDONCE", "APPENDIFONCE", "ECHO", arguments[0]);
            byte[] input = bytes(array(arguments) + array("PING"));
            if (random.nextBoolean()) {
                input[random.nextInt(input.length)] =
                        bytes(Any.of(random, "$", "\r", "\n", "/", "0", "9", ":", "-"))[0];
            }
            int[] single = new int[input.length];
            Arrays.fill(single, 1);

            List<String> whole = ParserDriver.found(MAX_PAYLOAD, input);

            assertEquals(ParserDriver.found(MAX_PAYLOAD, input, single), whole);
            assertEquals(SlowParser.found(MAX_PAYLOAD, input), whole);
        });
    }

    @Test
    void anyBytesGiveWhatTheSlowParserFinds() {
        Seeds.run(1000, random -> {
            byte[] input = bytes(stream(random));

            assertEquals(SlowParser.found(MAX_PAYLOAD, input), ParserDriver.found(MAX_PAYLOAD, input, cuts(random)));
        });
    }

    @Test
    void garbageGivesWhatTheSlowParserFinds() {
        Seeds.run(1000, random -> {
            byte[] input = Any.bytes(random, 255);

            assertEquals(SlowParser.found(MAX_PAYLOAD, input), ParserDriver.found(MAX_PAYLOAD, input, cuts(random)));
        });
    }

    /** Frames, lines and pieces of both, one after another: garbage that gets past the first byte. */
    private static String stream(SplittableRandom random) {
        StringBuilder stream = new StringBuilder(random.nextInt(10) > 0 ? "" : Any.of(random, PROXY_HEADERS));
        for (int i = Any.between(random, 0, 12); i > 0; i--) {
            int kind = random.nextInt(241);
            if (kind < 100) {
                stream.append(frame(random));
            } else if (kind < 200) {
                stream.append(line(random));
            } else if (kind < 230) {
                stream.append(Any.of(random, PIECES));
            } else if (kind < 240) {
                stream.append(payload(random));
            } else {
                stream.append(huge(random));
            }
        }
        return stream.toString();
    }

    private static String frame(SplittableRandom random) {
        String[] arguments = new String[Any.between(random, 0, 5)];
        Arrays.setAll(arguments, i -> random.nextBoolean() ? Any.of(random, WORDS) : payload(random));
        return array(arguments);
    }

    private static String line(SplittableRandom random) {
        StringBuilder line = new StringBuilder();
        for (int i = Any.between(random, 0, 8); i > 0; i--) {
            line.append(random.nextBoolean() ? Any.of(random, WORDS) : Any.of(random, " ", "\t", "  ", ""));
        }
        return line.append("\r\n").toString();
    }

    private static String payload(SplittableRandom random) {
        return Bytes.string(Any.bytes(random, 30));
    }

    /** About as long as a line may be. */
    private static String huge(SplittableRandom random) {
        String text = "z".repeat(random.nextInt(65_000, 66_000));
        return Any.of(random, array("APPEND", text), array(text, "y"), text + "\n");
    }

    private static int[] cuts(SplittableRandom random) {
        int[] cuts = new int[Any.between(random, 0, 60)];
        Arrays.setAll(cuts, i -> random.nextInt(10) > 0 ? Any.between(random, 0, 20) : random.nextInt(20, 70_001));
        return cuts;
    }
}
