package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** URLs and environment variables. */
@Timeout(20)
class BuilderTest {
    private final FakeNode node = new FakeNode();

    @AfterEach
    void closeNode() {
        node.close();
    }

    private static void call(QuorumLogClient.Builder builder) {
        try (QuorumLogClient client = builder.build()) {
            client.last();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis://NODE", " REDIS://NODE/0", "redis://NODE/"})
    void takesUrls(String list) {
        call(QuorumLogClient.builder().servers(list.replace("NODE", node.address())));
        assertTrue(node.received().contains("LAST"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis://a:1/2",
                "redis://a:1,rediss://b:1",
                "http://a:1",
                "redis://app:secret@a:1",
                "redis://:secret,x@a:1",
                ""
            })
    void refusesOtherUrlsWithoutRepeatingAPassword(String list) {
        String error = assertThrows(
                        IllegalArgumentException.class,
                        () -> QuorumLogClient.builder().servers(list))
                .toString();
        assertFalse(error.contains("secret"), error);
    }

    @ParameterizedTest
    @CsvSource({"rediss://,no", "redis://,yes"})
    void tlsNeverFallsBackToPlainText(String scheme, String tls) {
        QuorumLogClient.Builder builder =
                QuorumLogClient.builder().servers(scheme + node.address()).environment(Map.of("QUORUMLOG_TLS", tls));
        assertThrows(QuorumLogException.class, () -> call(builder.timeout(Duration.ofMillis(200))));
        assertFalse(node.received().contains("LAST"));
    }

    @Test
    void takesTheVariablesUnlessALaterCallOverridesThem() {
        try (FakeNode other = new FakeNode().serveOnly("admin", "other")) {
            node.serveOnly("app", "secret");
            QuorumLogClient.Builder builder = QuorumLogClient.builder()
                    .servers(other.address())
                    .environment(Map.of(
                            "QUORUMLOG_SERVERS",
                            "redis://" + node.address(),
                            "QUORUMLOG_USER",
                            "app",
                            "QUORUMLOG_PASSWORD",
                            "secret"));
            call(builder);
            assertEquals(List.of(), other.received());
            call(builder.servers(other.address()).user("admin", "other"));
        }
    }

    @Test
    void emptyVariablesCountAsUnset() {
        call(QuorumLogClient.builder()
                .servers(node.address())
                .environment(Map.of("QUORUMLOG_SERVERS", "", "QUORUMLOG_USER", "", "QUORUMLOG_TLS_CA", "")));
    }

    @ParameterizedTest
    @CsvSource({
        "USER,app,QUORUMLOG_PASSWORD",
        "TLS,maybe,yes or no",
        "TLS_CERT,a.pem,key",
        "TLS_CA,missing.pem,missing.pem"
    })
    void refusesAnInvalidVariable(String name, String value, String expected) {
        String error = assertThrows(
                        IllegalArgumentException.class,
                        () -> QuorumLogClient.builder().environment(Map.of("QUORUMLOG_" + name, value)))
                .toString();
        assertTrue(error.contains(expected), error);
    }
}
