package io.quorumlog.client.cli;

import static io.quorumlog.fake.FakeNode.bulk;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A terminal shows the states by the console's names, and scripts get the released output. */
@Timeout(90)
final class JobStateNamesTest {
    private static final Map<String, String> REPLIES = Map.of(
            "SCAN",
            "*2\r\n" + bulk("0") + array("q"),
            "XINFO GROUPS",
            "*1\r\n" + array("name workers consumers 1 pending 5 lag 1 last-delivered-id 5-0"),
            "XINFO CONFIG",
            array("redeliver 1 backoff 0 maxdeliver 5 deadletter q:dead"),
            "XINFO WAITING",
            array("ready 1 in-flight 2 retrying 3 delayed-retries 0 exhausted 4 paused-since 0"),
            "XINFO STREAM",
            "-ERR no such key\r\n",
            "XLEN",
            ":0\r\n",
            "XGROUP",
            ":1\r\n");

    private final FakeNode node = new FakeNode().script((words, session) -> {
        final String request = String.join(" ", words);
        final Optional<String> known =
                REPLIES.keySet().stream().filter(request::startsWith).findFirst();
        if (known.isPresent()) {
            session.reply(REPLIES.get(known.get()));
        }
        return known.isPresent();
    });

    @AfterEach
    void closeNode() {
        node.close();
    }

    @Test
    void terminalShowsRunningAndScheduled() {
        assertEquals(
                List.of("queue group ready running retrying scheduled dead state", "q workers 1 2 3 0 4 active"),
                run(true, "queue list").replaceAll(" +", " ").lines().limit(2).toList());
        assertEquals(
                "purged group 'workers' of 'q'; running, scheduled and dead jobs remain\n",
                run(true, "queue purge q --yes"));
    }

    @Test
    void scriptsGetTheReleasedOutput() {
        assertEquals("q\tworkers\t1\t2\t3\t0\t4\tactive\n", run(false, "queue list"));
        final String json = run(true, "queue list --json");
        assertTrue(json.contains("\"ready\":1,\"in_flight\":2,\"retrying\":3,\"delayed\":0,"), json);
    }

    private String run(final boolean isTerminal, final String command) {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final int status = new ClientMain(InputStream.nullInputStream(), out, err, isTerminal, Map.of(), user -> null)
                .run(("--servers " + node.address() + " --timeout 60 " + command).split(" ", -1));
        assertEquals(0, status, () -> err.toString(UTF_8));
        return out.toString(UTF_8);
    }

    private static String array(final String words) {
        final String[] values = words.split(" ", -1);
        return Arrays.stream(values)
                .map(value -> value.matches("[0-9]+") ? ":" + value + "\r\n" : bulk(value))
                .collect(Collectors.joining("", "*" + values.length + "\r\n", ""));
    }
}
