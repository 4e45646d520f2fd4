package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.cli.text.HelpText;
import io.quorumlog.client.internal.ServerUrls;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.StreamNames;
import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a new user tries first: help, wrong commands, URLs, blocking reads and tables. */
@Timeout(90)
class FirstUseTest {
    private final FakeNode node = new FakeNode();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private boolean isTerminal;

    @AfterEach
    void closeNode() {
        node.close();
    }

    private String run(final int status, final String line) {
        out.reset();
        final ClientMain main = new ClientMain(
                InputStream.nullInputStream(),
                out,
                out,
                isTerminal,
                Map.of("QUORUMLOG_SERVERS", node.address()),
                user -> null);
        assertEquals(status, main.run(line.split(" ", -1)), out::toString);
        return out.toString(UTF_8);
    }

    @Test
    void everyCommandHasHelpWithAnExample() {
        final Stream<String> ofStreams = Arrays.stream(Command.values())
                .filter(command -> command.streamNames() != StreamNames.NONE && command != Command.WATCH)
                .map(Command::lowerCaseName);
        Stream.concat(ofStreams, HelpText.names().stream()).forEach(name -> {
            assertTrue(run(0, "help " + name).matches("(?s)" + name + "\\b.*\nExample:\n  " + name + "\\b.*"), name);
            assertTrue(run(0, "--help").matches("(?s).* " + name + "\\b.*"), name);
        });
        assertEquals(run(0, "help del"), run(0, "del --help"));
        assertTrue(run(0, "xgroup policy --help").startsWith("xgroup policy STREAM GROUP [redeliver"));
        assertEquals(List.of(), node.received());
    }

    @Test
    void helpIsShortAndStartsWithStreams() {
        final List<String> lines = run(0, "--help").lines().toList();

        assertEquals("Streams:", lines.get(2));
        assertTrue(lines.size() < 80, out::toString);
    }

    @Test
    void usageErrorOfANodeShowsTheRightForm() {
        node.script((words, session) -> {
            final boolean isAdd = words.get(0).equalsIgnoreCase("xadd");
            if (isAdd) {
                session.reply("-ERR wrong number of arguments for 'xadd' command\r\n");
            }
            return isAdd;
        });

        assertTrue(run(1, "xadd orders item lamp").endsWith("; example: xadd orders '*' item lamp\n"), out::toString);
    }

    @Test
    void serversMayBeUrls() {
        assertEquals("PONG\n", run(0, "--timeout 1m --servers redis://" + node.address() + "/0 ping"));
        assertEquals(new ServerUrls("a:6379,[::1]:7", true), ServerUrls.parse("rediss://a,REDISS://[::1]:7/"));
        assertTrue(run(2, "--servers redis://" + node.address() + "/1 ping").contains("only database 0"));
        assertTrue(run(2, "--servers redis://a:1,rediss://b:1 ping").contains("mixes"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"30s", "0"})
    @Tag("slow")
    void blockingReadOutlastsTheTimeout(final String time) {
        node.script((words, session) -> {
            final boolean isRead = words.get(0).equalsIgnoreCase("xread");
            if (isRead) {
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, 2500, TimeUnit.MILLISECONDS)
                        .join(); // The node blocks this long.
                session.reply("*-1\r\n");
            }
            return isRead;
        });

        assertEquals("(none)\n", run(0, "--timeout 2 xread block " + time + " streams jobs $"));
    }

    @Test
    void onlyATerminalGetsHeaders() {
        assertTrue(run(0, "members").matches("(?s)[0-9]+\t.*"), out::toString);
        isTerminal = true;
        assertTrue(run(0, "members").startsWith("id "), out::toString);
    }

    @Test
    void userGetsAPasswordAndItsLine() throws NoSuchAlgorithmException {
        final List<String> lines =
                run(0, "user billing streams consume=orders").lines().toList();
        final byte[] password = lines.get(0).substring("Password: ".length()).getBytes(UTF_8);

        assertEquals(
                "billing streams "
                        + HexFormat.of()
                                .formatHex(MessageDigest.getInstance("SHA-256").digest(password)) + " consume=orders",
                lines.get(2));
        assertNotEquals(
                lines.get(0), run(0, "user billing read").lines().findFirst().orElseThrow());
        run(2, "user billing streams");
        run(2, "user billing streams write=orders");
    }
}
