package io.quorumlog.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class UnknownVariablesTest {
    /** What Kubernetes gives each container for a service on port 6500, and a link of Docker for a container. */
    private static final Map<String, String> OF_SERVICE = Map.of(
            "_SERVICE_HOST", "10.0.0.11",
            "_SERVICE_PORT", "6500",
            "_SERVICE_PORT_CLIENT", "6500",
            "_PORT", "tcp://10.0.0.11:6500",
            "_PORT_6500_TCP", "tcp://10.0.0.11:6500",
            "_PORT_6500_TCP_PROTO", "tcp",
            "_PORT_6500_TCP_PORT", "6500",
            "_PORT_6500_TCP_ADDR", "10.0.0.11",
            "_NAME", "/web/quorumlog",
            "_ENV_QUORUMLOG_NODE_ID", "1");

    @ParameterizedTest
    @CsvSource({
        "QUORUMLOG_DURABILTY, QUORUMLOG_DURABILITY",
        "QUORUMLOG_DATADIR, QUORUMLOG_DATA_DIR",
        "QUORUMLOG_DATA, QUORUMLOG_DATA_DIR",
        "QUORUMLOG_ID, QUORUMLOG_NODE_ID",
        "QUORUMLOG_HTTP_PORT, QUORUMLOG_HTTP",
        "QUORUMLOG_TIMEOUT_MS, QUORUMLOG_ELECTION_TIMEOUT_MS",
        "QUORUMLG_CLUSTER, QUORUMLOG_CLUSTER",
        "QUORUM_LOG_CLUSTER, QUORUMLOG_CLUSTER",
        "quorumlog_node_id, QUORUMLOG_NODE_ID",
        "QUORUMLOG-NODE-ID, QUORUMLOG_NODE_ID"
    })
    void aMistypedSettingIsNamedWithTheOneThatWasMeant(final String typed, final String meant) {
        assertEquals(
                List.of(typed + " is not a setting and is ignored; did you mean " + meant + "?"),
                UnknownVariables.in(Map.of(typed, "x")));
    }

    @Test
    void oneThatIsLikeNoSettingIsNamed() {
        assertEquals(
                List.of("QUORUMLOG_PORT is not a setting and is ignored; --help lists all settings"),
                UnknownVariables.in(Map.of("QUORUMLOG_PORT", "6500")));
    }

    @Test
    void settingsAndWhatIsNotOursAreNoNews() {
        final Map<String, String> environment = new HashMap<>(Map.of("QT_DIR", "x", "QUORUM", "3", "JAVA_OPTS", "x"));
        for (final Setting setting : Setting.values()) {
            environment.put(setting.environmentVariable(), "x");
        }
        environment.putAll(Map.of("QUORUMLOG_USER", "app", "QUORUMLOG_PASSWORD", "x", "QUORUMLOG_TLS", "yes"));
        environment.put("QUORUMLOG_OUTBOX_URL", "postgresql://localhost/shop");
        environment.put("QUORUMLOG_OUTBOX_SCHEMA", "tenant");
        environment.put("QUORUMLOG_CONSOLE_KEY", "x");

        assertEquals(List.of(), UnknownVariables.in(environment));
    }

    @ParameterizedTest
    @ValueSource(strings = {"QUORUMLOG", "QUORUMLOG_0", "QUORUMLOG_DATA", "QUORUMLOG_HTTP", "QUORUMLOG2"})
    void whatOthersSetForAServiceIsNoNews(final String service) {
        final Map<String, String> environment = new HashMap<>();
        OF_SERVICE.forEach((end, value) -> environment.put(service + end, value));

        assertEquals(List.of(), UnknownVariables.in(environment));
    }

    /** Or a service called quorumlog would set it, wherever Kubernetes tells containers the addresses of services. */
    @Test
    void noServiceSetsASetting() {
        for (final Setting setting : Setting.values()) {
            for (final String value : OF_SERVICE.values()) {
                assertFalse(UnknownVariables.isContainerVariable(setting.environmentVariable(), value), setting.name());
            }
        }
    }
}
