package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.internal.Access;
import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts call the console, so it keeps every route that a release had. */
@Timeout(90)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReleasedRoutesTest {
    private final FakeNode node = new FakeNode();
    private final QuorumLogClient client = QuorumLogClient.builder()
            .servers(node.address())
            .timeout(Duration.ofSeconds(60))
            .build();
    private final WebConsole console;
    private final Browser script;

    ReleasedRoutesTest() throws IOException {
        final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        console = new WebConsole(
                new WebConsole.Settings(address, List.of(), List.of(node.address()), Access.ANONYMOUS, null), client);
        // This reads the token from GET /events, which release 0.2 added.
        script = Browser.page(console.port());
    }

    @AfterAll
    void closeAll() {
        console.close();
        client.close();
        node.close();
    }

    /** Lists what each release added. Release 0.1 had no console, and 0.7 and 0.9 added no route. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            0.2, GET,  / /entries /entries/1/payload /search
            0.2, POST, /append /transfer /nodes/1/kill /nodes/1/pause /nodes/1/resume /nodes/1/restart
            0.3, GET,  /streams /groups /messages
            0.3, POST, /nodes/10/kill
            0.4, GET,  /group
            0.4, POST, /acknowledge /add /claim /requeue /seek
            0.5, GET,  /lag
            0.5, POST, /create-group /delete-group /delete-message /delete-stream /requeue-all
            0.6, GET,  /queues /scheduled
            0.6, POST, /cancel-scheduled /dead-letter /pause /purge /resume /retry /run-scheduled
            0.8, GET,  /jobs
            0.8, POST, /change-job /change-selected /select-dead-letters /select-jobs
            """)
    void routesAreServedAndGuarded(final String release, final String method, final String paths) throws IOException {
        final Browser withoutToken = new Browser(console.port()).with("Origin", "http://localhost:" + console.port());
        for (final String path : paths.split(" ", -1)) {
            final String route = method + " " + path + " of release " + release;
            assertTrue(isServed(method, path), route);
            if (method.equals("POST")) {
                assertEquals(403, withoutToken.post(path, "").status(), route);
                assertFalse(isServed("GET", path), route);
            }
        }
    }

    @Test
    void unknownRoutesAreNotServed() throws IOException {
        assertFalse(isServed("GET", "/unknown"));
        assertFalse(isServed("POST", "/unknown"));
    }

    private boolean isServed(final String method, final String path) throws IOException {
        final Browser.Answer answer = script.send(method, path + "?stream=cQ&group=Zw&id=1-0", "");
        return answer.status() == 404 ? answer.body().contains("there is no entry") : answer.status() != 405;
    }
}
