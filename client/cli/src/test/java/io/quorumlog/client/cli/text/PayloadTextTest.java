package io.quorumlog.client.cli.text;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.seeds.Any;
import io.quorumlog.seeds.Seeds;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class PayloadTextTest {
    @Test
    void escapedBytesAreOneLineOfUtf8AndCanBeRestored() {
        Seeds.run(500, random -> {
            byte[] payload = random.nextBoolean()
                    ? Any.bytes(random, 255)
                    : Any.text(random, 255).getBytes(StandardCharsets.UTF_8);

            byte[] text = PayloadText.escaped(payload);

            String line = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(java.nio.ByteBuffer.wrap(text))
                    .toString();
            assertEquals(0, line.chars().filter(Character::isISOControl).count());
            assertArrayEquals(payload, restored(text));
        });
    }

    @Test
    void textStaysAsItIs() {
        Seeds.run(500, random -> {
            String readable = Any.text(random, 255)
                    .codePoints()
                    .filter(c -> !Character.isISOControl(c) && c != '\\' && Character.getType(c) != Character.SURROGATE)
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                    .toString();
            byte[] bytes = readable.getBytes(StandardCharsets.UTF_8);

            assertArrayEquals(bytes, PayloadText.escaped(bytes));
        });
    }

    private static byte[] restored(byte[] text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int i = 0; i < text.length; i++) {
            if (text[i] != '\\') {
                bytes.write(text[i]);
                continue;
            }
            i++;
            switch (text[i]) {
                case 'n' -> bytes.write('\n');
                case 'r' -> bytes.write('\r');
                case 't' -> bytes.write('\t');
                case '\\' -> bytes.write('\\');
                default -> {
                    bytes.write(Integer.parseInt(new String(text, i + 1, 2, StandardCharsets.US_ASCII), 16));
                    i += 2;
                }
            }
        }
        return bytes.toByteArray();
    }
}
