package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.streams.StreamActions;
import io.quorumlog.client.web.WebConsole;
import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The console's released requests and replies that its page no longer uses. */
@Tag("slow")
final class ConsoleScriptsIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, cluster -> {
        cluster.setting("max-level", Level.VERSION_0_8).startAll();
        cluster.awaitLevel(Level.VERSION_0_8);
    });

    // The names q, g and dead in Base64.
    private static final String QUEUE = "?stream=cQ&group=Zw";
    private static final String DEAD = "?stream=ZGVhZA";

    private final HttpClient http = HttpClient.newHttpClient();
    private QuorumLogClient client;
    private WebConsole console;
    private String token;

    @BeforeEach
    void startWithRunningJobs() throws IOException {
        final String server = CLUSTER.get().servers();
        client = QuorumLogClient.builder()
                .servers(server)
                .timeout(ProcessCluster.PATIENCE)
                .build();
        final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        final WebConsole.Settings settings =
                new WebConsole.Settings(address, List.of(), List.of(server), Access.ANONYMOUS, null);
        console = new WebConsole(settings, client, unused -> client);
        try (Stream<String> events =
                send(request("/events"), BodyHandlers.ofLines()).body()) {
            final String hello =
                    events.filter(line -> line.contains("token")).findFirst().orElseThrow();
            token = hello.replaceAll(".*\"token\":\"(\\w+)\".*", "$1");
        }
        call("FLUSHALL");
        call("XGROUP CREATE q g 0 MKSTREAM");
        for (int id = 1; id <= 21; id++) {
            call("XADD q " + id + " f v");
        }
        call("XREADGROUP GROUP g w STREAMS q >");
    }

    @AfterEach
    void close() {
        console.close();
        client.close();
    }

    private void call(final String command) {
        new StreamActions(client).change((Object[]) command.split(" "));
    }

    private void setPolicy() {
        call("XGROUP POLICY q g REDELIVER 3600000 MAXDELIVER 3 DEADLETTER dead");
    }

    private HttpRequest.Builder request(final String path) {
        final String origin = "http://localhost:" + console.port();
        return HttpRequest.newBuilder(URI.create(origin + path)).header("Origin", origin);
    }

    private <T> HttpResponse<T> send(final HttpRequest.Builder request, final HttpResponse.BodyHandler<T> body) {
        return http.sendAsync(request.timeout(ProcessCluster.PATIENCE).build(), body)
                .join();
    }

    private void expectPost(final String path, final int status, final String textStart) {
        final HttpRequest.Builder request = request(path).header("X-Quorumlog-Token", token);
        final HttpResponse<String> reply = send(request.POST(BodyPublishers.noBody()), BodyHandlers.ofString());
        assertEquals(status, reply.statusCode(), reply.body());
        assertTrue(reply.body().startsWith("{\"text\":\"" + textStart), reply.body());
    }

    /** Returns the JSON without its quotes. */
    private String get(final String path) {
        return send(request(path), BodyHandlers.ofString()).body().replace("\"", "");
    }

    private void expectGet(final String path, final String... parts) {
        final String body = get(path);
        for (final String part : parts) {
            assertTrue(body.contains(part), part + " is not in " + body);
        }
    }

    @Test
    void retryLeavesARunningJobOneMoreAttempt() {
        call("XCLAIM q g w 0 21 RETRYCOUNT 3 JUSTID");
        setPolicy();
        expectPost("/retry" + QUEUE + "&id=21", 200, "21-0 is due now.");
        expectGet("/group" + QUEUE + "&after=20", "idleMs:-1,deliveries:2,state:retrying");
    }

    @Test
    void retryKeepsACrashedJobIsolated() {
        setPolicy();
        call("XCLAIM q g w 0 21 IDLE 7200000 JUSTID");
        expectPost("/retry" + QUEUE + "&id=21", 200, "21-0 is due now.");
        expectGet("/jobs" + QUEUE + "&state=retrying", "hasTimedOut:true");
    }

    @Test
    void deadLetterKeepsItsErrorAndIsRequeued() {
        setPolicy();
        call("XNACK q g FAIL IDS 1 2 DELAY 3600000 REASON refused");
        expectPost("/dead-letter" + QUEUE + "&id=1", 200, "1-0 moves to the dead-letter stream.");
        expectPost("/dead-letter" + QUEUE + "&id=2", 200, "2-0 moves to the dead-letter stream.");
        expectGet("/jobs" + QUEUE + "&text=refused", "counts:{dead:1},uncovered");
        expectGet("/jobs" + QUEUE + "&text=operator", "counts:{dead:1},uncovered");
        expectPost("/requeue-all" + DEAD, 200, "Dead letters requeued: 2.");
        call("XADD dead * f v");
        expectPost("/requeue-all" + DEAD, 409, "0 requeued, but 1 left: ");
    }

    @Test
    void refusedRequestsChangeNothing() {
        expectPost("/retry" + QUEUE + "&id=1", 502, "the group's policy has no REDELIVER");
        expectPost("/dead-letter" + QUEUE + "&id=1", 502, "the group's policy has no dead-letter stream");
        setPolicy();
        call("XACK q g 1");
        for (final String route : List.of("/retry", "/dead-letter")) {
            expectPost(route + QUEUE + "&id=1", 502, "1-0 is no longer pending");
            expectPost(route + QUEUE + "&id=x", 400, "id=: ");
        }
        expectGet("/group" + QUEUE, "inFlight:20,");
    }

    @Test
    void readsKeepTheirParametersAndFields() {
        expectGet("/group" + QUEUE, "hasMore:true,deliveries:[{id:1-0,", "message:{id:20-0,");
        expectGet("/group" + QUEUE + "&after=20", "hasMore:false,deliveries:[{id:21-0,");
        assertFalse(get("/group" + QUEUE + "&brief=1").contains("hasMore"));
        expectGet("/messages" + QUEUE, "hasOlder:true", "isDeadLetter:false");
        expectGet("/messages" + QUEUE + "&before=3-0", "hasOlder:false", "messages:[{id:2-0,");
        ProcessCluster.untilTrue("the last ID", () -> get("/streams").contains("lastId:21-0"));

        setPolicy();
        call("XNACK q g FATAL IDS 1 1");
        call("XGROUP PAUSE q g");
        expectGet("/messages" + DEAD, "isDeadLetter:true");
        ProcessCluster.untilTrue("the trouble", () -> get("/group" + QUEUE).contains("trouble:dead-letters"));
    }
}
