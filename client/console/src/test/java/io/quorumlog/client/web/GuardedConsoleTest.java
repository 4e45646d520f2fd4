package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.internal.Access;
import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A console that has logged in at a cluster. */
@Timeout(60)
class GuardedConsoleTest {
    private final FakeNode node = new FakeNode().serveOnly("ops", "secret");
    private QuorumLogClient client;
    private WebConsole console;

    @AfterEach
    void closeAll() {
        console.close();
        client.close();
        node.close();
    }

    private void start(String password) throws IOException {
        client = QuorumLogClient.builder()
                .servers(node.address())
                .user("ops", password)
                .build();
        console = new WebConsole(
                new WebConsole.Settings(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        List.of(),
                        List.of(node.address()),
                        Access.ANONYMOUS.withUser("ops", password),
                        null,
                        null),
                client);
    }

    /** A page that was opened at the address that the console prints. */
    private Browser page() throws IOException {
        return Browser.page(console);
    }

    @Test
    void pageWithTheKeyShowsMembersAndAppends() throws IOException {
        start("secret");
        Browser page = page();

        try (Browser.Stream stream = page.events()) {
            String cluster = stream.next("cluster", data -> data.contains("\"answers\":true"));
            assertFalse(cluster.contains("secret"), cluster);
        }
        assertEquals(200, page.post("/append", "x").status());
        assertEquals("x", page.get("/entries/1/payload").body());
        assertEquals(403, page.post("/nodes/1/kill", "").status());
    }

    @Test
    void pageSaysWhyAMemberDoesNotServeTheConsole() throws IOException {
        start("mistyped");

        try (Browser.Stream stream = page().events()) {
            String cluster = stream.next("cluster", data -> data.contains("\"problem\":\"replied WRONGPASS"));
            assertFalse(cluster.contains("mistyped"), cluster);
        }
    }
}
