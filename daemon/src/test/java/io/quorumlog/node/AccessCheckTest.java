package io.quorumlog.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.security.AccessCheck;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which settings a node needs before it listens on an address. No test opens a port. */
final class AccessCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            127.0.0.1 | --join false
            127.0.1.1 | --http 0.0.0.0:7500
            ::1       | --anonymous local
            127.0.0.1 | CERT --tls-clients only
            127.0.0.1 | --users u --tls-peers off
            10.0.0.1  | --anonymous any --tls-peers off
            0.0.0.0   | --anonymous local --tls-peers off
            10.0.0.1  | --users u --tls-peers off
            10.0.0.1  | CERT --tls-ca ca --tls-clients only --tls-peers only
            10.0.0.1  | CERT --tls-ca ca --tls-peers both --anonymous any
            """)
    void aNodeStartsIfItsSettingsSayWhoMayUseItsPorts(final String address, final String flags) {
        assertDoesNotThrow(() -> check(address, flags, Map.of()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.0.0.1  | --join false                        | anonymous=any and tls-peers=off
            10.0.0.1  | --join true                         | anonymous=any and tls-peers=off
            0.0.0.0   | --read-only true                    | anonymous=any and tls-peers=off
            ::        | --join false                        | anonymous=any and tls-peers=off
            fe80::1   | --join false                        | anonymous=any and tls-peers=off
            10.0.0.1  | CERT --tls-clients only             | anonymous=any and tls-peers=off
            10.0.0.1  | --tls-peers off                     | anonymous=any
            10.0.0.1  | --anonymous any                     | tls-peers=off
            10.0.0.1  | --anonymous local                   | tls-peers=off
            10.0.0.1  | --users u                           | tls-peers=off
            127.0.0.1 | --users u                           | tls-peers=off
            127.0.0.1 | --users u --anonymous any           | tls-peers=off
            127.0.0.1 | CERT --tls-ca ca --tls-clients only | tls-peers=off
            10.0.0.1  | --tls-ca ca                         | tls-peers=off
            """)
    void theRefusalAdvisesTrustOnlyForTheOpenPorts(final String address, final String flags, final String advice) {
        final String message = refusal(address, flags);

        assertTrue(message.contains("; or, for a network that you trust, set " + advice + "; see "), message);
        assertEquals(advice.contains("anonymous"), message.contains("anonymous"), message);
        assertEquals(advice.contains("tls-peers"), message.contains("tls-peers=only"), message);
    }

    @Test
    void oneMessageNamesBothPorts() {
        assertEquals(
                "anyone who can reach client port 16500 on 10.0.0.1 could read and delete all data, and anyone who can"
                        + " reach peer port 5500 on 10.0.0.1 could act as a member, and copy the log without credentials;"
                        + " set users or tls-clients=only with tls-ca, and tls-peers=only with tls-cert, tls-key and tls-ca;"
                        + " or, for a network"
                        + " that you trust, set anonymous=any and tls-peers=off; see docs/operate/security.md",
                refusal("10.0.0.1", "--client-listen 16500"));
    }

    @ParameterizedTest
    @CsvSource({"--tls-ca ca", "CERT --tls-ca ca --tls-peers only", "--tls-ca ca --tls-peers off --anonymous none"})
    void aCaWithoutAWayToLogInIsRefusedWithoutAdviceToAdmitEverybody(final String flags) {
        final String message = refusal("127.0.0.1", flags);

        assertTrue(message.contains("; set tls-clients=only or users"), message);
        assertFalse(message.contains("anonymous"), message);
    }

    @Test
    void aVariableIsAsExplicitAsAFlag() {
        final Map<String, String> environment = Map.of("QUORUMLOG_ANONYMOUS", "any", "QUORUMLOG_TLS_PEERS", "off");

        assertDoesNotThrow(() -> check("10.0.0.1", "--join false", environment));
    }

    private static String refusal(final String address, final String flags) {
        return assertThrows(ConfigException.class, () -> check(address, flags, Map.of()))
                .getMessage();
    }

    private static void check(final String address, final String flags, final Map<String, String> environment)
            throws UnknownHostException {
        final String all = "--node-id 1 --cluster 1=n1:5500:6500 " + flags.replace("CERT", "--tls-cert c --tls-key k");
        final NodeConfig config =
                NodeCommandLine.parse(all.split(" "), environment, "1").config();
        AccessCheck.require(config, InetAddress.getByName(address));
    }
}
