package io.quorumlog.client.internal;

import static io.quorumlog.client.internal.SlowReplies.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.seeds.Any;
import io.quorumlog.seeds.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** However the bytes are cut, whatever they are: the replies that {@link SlowReplies} finds, and the same end. */
class ReplyParserPropertyTest {
    private static final String[] NUMBERS = {
        "0",
        "1",
        "2",
        "3",
        "-1",
        "-2",
        "007",
        "-0",
        "+1",
        "",
        "-",
        "12x",
        "9223372036854775807",
        "9223372036854775808",
        "-9223372036854775808",
        "-9223372036854775809",
        "1048577",
        "67108865",
        "\u00d9\u00a1"
    };

    @Test
    void anyBytesGiveWhatTheSlowParserFinds() {
        Seeds.run(2000, random -> {
            byte[] input = bytes(stream(random));

            assertEquals(SlowReplies.found(input), found(input, cuts(random)));
        });
    }

    @Test
    void garbageGivesWhatTheSlowParserFinds() {
        Seeds.run(500, random -> {
            byte[] input = Any.bytes(random, 255);

            assertEquals(SlowReplies.found(input), found(input, cuts(random)));
        });
    }

    @Test
    void whatIsWrittenIsRead() {
        Seeds.run(300, random -> {
            long number = Any.number(random);
            byte[] payload = Any.bytes(random, 255);
            UnsafeBuffer buffer = new UnsafeBuffer(new byte[payload.length + 2048]);
            int length = ReplyWriter.arrayHeader(buffer, 0, 4);
            length += ReplyWriter.integer(buffer, length, number);
            length += ReplyWriter.bulk(buffer, length, payload);
            length += ReplyWriter.error(buffer, length, Any.text(random, 255));
            length += ReplyWriter.nullArray(buffer, length);

            List<Object> found = found(Arrays.copyOf(buffer.byteArray(), length));

            assertEquals(1, found.size());
            List<Reply> values = ((Reply.Array) found.get(0)).values();
            assertEquals(new Reply.Number(number), values.get(0));
            assertEquals(new Reply.Bulk(payload), values.get(1));
            assertTrue(values.get(2) instanceof Reply.Failure, values::toString);
            assertEquals(new Reply.Nothing(), values.get(3));
        });
    }

    private static List<Object> found(byte[] input, int... cuts) {
        ReplyParser parser = new ReplyParser();
        List<Object> found = new ArrayList<>();
        int offset = 0;
        try {
            for (int i = 0; i <= cuts.length && offset < input.length; i++) {
                int end = i < cuts.length ? Math.min(input.length, offset + cuts[i]) : input.length;
                byte[] piece = Arrays.copyOfRange(input, offset, end);
                int used = 0;
                while (parser.parse(piece, used, piece.length)) {
                    found.add(parser.reply());
                    used += parser.consumed();
                }
                offset = end;
            }
        } catch (ReplyParser.MalformedException e) {
            found.add(SlowReplies.REFUSED);
        }
        return found;
    }

    private static String stream(SplittableRandom random) {
        StringBuilder stream = new StringBuilder();
        for (int i = Any.between(random, 0, 16); i > 0; i--) {
            switch (random.nextInt(4)) {
                case 0 ->
                    stream.append(Any.of(random, "+", "-", ":", "$", "*", "x", ""))
                            .append(number(random))
                            .append("\r\n");
                case 1 -> {
                    byte[] payload = Any.bytes(random, 12);
                    stream.append('$').append(payload.length).append("\r\n");
                    stream.append(new String(payload, ISO_8859_1)).append("\r\n");
                }
                case 2 -> stream.append('*').append(random.nextInt(1, 4)).append("\r\n");
                default ->
                    stream.append(Any.of(random, "\r", "\n", "\r\n", "$", "*", "+OK\r\n", "-ERR no\r\n", ":7\r\n"));
            }
        }
        return stream.toString();
    }

    private static String number(SplittableRandom random) {
        StringBuilder digits = new StringBuilder();
        for (int i = Any.between(random, 1, 22); i > 0; i--) {
            digits.append(random.nextInt(10));
        }
        return switch (random.nextInt(4)) {
            case 0 -> Any.of(random, NUMBERS);
            case 1 -> digits.toString();
            case 2 -> "-" + digits;
            default -> {
                digits.setCharAt(random.nextInt(digits.length()), (char) random.nextInt(256));
                yield digits.toString();
            }
        };
    }

    private static int[] cuts(SplittableRandom random) {
        int[] cuts = new int[Any.between(random, 0, 40)];
        Arrays.setAll(cuts, i -> random.nextInt(10));
        return cuts;
    }
}
