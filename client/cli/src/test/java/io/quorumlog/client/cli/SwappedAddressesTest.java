package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The CLI's advice while members that have swapped addresses are corrected one by one. */
@Timeout(90)
class SwappedAddressesTest {
    @Test
    void settingWithADuplicateAddressIsNotRecommended() {
        try (FakeNode node = new FakeNode()) {
            String addresses = ":peer=[::1]:5,client=" + node.address() + ",connected=yes,match_index=7";
            node.withStatus("membership_index:7", "commit_index:7", "member_1" + addresses, "member_2" + addresses);
            node.script((words, session) -> {
                if (words.get(0).equals("ADD")) {
                    session.reply(":7\r\n");
                }
                return words.get(0).equals("ADD");
            });
            ByteArrayOutputStream out = new ByteArrayOutputStream();

            int status = new ClientMain(InputStream.nullInputStream(), out, out, false, Map.of(), user -> null)
                    .run(new String[] {
                        "--servers", node.address(), "--timeout", "60", "add", "1", "[::1]:5", node.address()
                    });

            String output = out.toString(UTF_8);
            assertEquals(0, status, output);
            assertFalse(output.contains("set cluster="), output);
            assertTrue(output.contains("run add for each other member"), output);
        }
    }
}
