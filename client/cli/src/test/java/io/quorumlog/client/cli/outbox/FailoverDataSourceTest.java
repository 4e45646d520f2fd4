package io.quorumlog.client.cli.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.SocketFactory;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every host here drops all packets. OutboxConnectionIT and OutboxProcessesIT have hosts that answer. */
final class FailoverDataSourceTest {
    private record Attempt(int port, int timeoutMs) {}

    private static final List<Attempt> ATTEMPTS = new ArrayList<>();

    /** Its sockets time out at once, without using the network. The driver creates it by its name. */
    public static final class DeadHosts extends SocketFactory {
        @Override
        public Socket createSocket() {
            return new Socket() {
                @Override
                public void connect(final SocketAddress address, final int timeoutMs) throws IOException {
                    ATTEMPTS.add(new Attempt(((InetSocketAddress) address).getPort(), timeoutMs));
                    throw new SocketTimeoutException();
                }
            };
        }

        @Override
        public Socket createSocket(final String host, final int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(final String host, final int port, final InetAddress from, final int fromPort) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(final InetAddress host, final int port) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Socket createSocket(final InetAddress host, final int port, final InetAddress from, final int fromPort) {
            throw new UnsupportedOperationException();
        }
    }

    @BeforeEach
    void forgetAttempts() {
        ATTEMPTS.clear();
    }

    private static String failure(final String parameters) {
        final String url = "postgresql://ada:secret@127.0.0.1:1,127.0.0.1:2/shop?sslmode=disable&socketFactory="
                + DeadHosts.class.getName() + "&" + parameters;
        final DataSource source = DatabaseUrl.dataSource(Map.of("QUORUMLOG_OUTBOX_URL", url), warning -> {});
        return String.valueOf(
                assertThrows(SQLException.class, source::getConnection).getMessage());
    }

    private static List<Integer> ports() {
        return ATTEMPTS.stream().map(Attempt::port).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "target_session_attrs=read-write", "targetServerType=any"})
    void eachHostIsTriedOnceAndNamed(final String parameters) {
        assertEquals(
                "no host can be used: 127.0.0.1:1: it did not answer in time;"
                        + " 127.0.0.1:2: it did not answer in time",
                failure("connect_timeout=900&" + parameters));
        assertEquals(List.of(1, 2), ports());
        assertTrue(ATTEMPTS.stream().allMatch(attempt -> attempt.timeoutMs() > 800_000), ATTEMPTS::toString);
    }

    @Test
    void onlyLoadBalancingChangesTheOrder() {
        assertEquals(Set.of(List.of(1, 2)), orders(""));
        assertEquals(Set.of(List.of(1, 2)), orders("loadBalanceHosts=false"));
        assertEquals(Set.of(List.of(1, 2), List.of(2, 1)), orders("loadBalanceHosts=true"));
    }

    /** The error must stay the same, because the relay logs each new one. */
    private static Set<List<Integer>> orders(final String parameters) {
        final Set<List<Integer>> orders = new HashSet<>();
        final Set<String> errors = new HashSet<>();
        for (int i = 0; i < 30; i++) {
            ATTEMPTS.clear();
            errors.add(failure(parameters));
            orders.add(ports());
        }
        assertEquals(1, errors.size(), errors::toString);
        return orders;
    }

    @Test
    void unknownKindOfServerIsAnError() {
        assertTrue(failure("targetServerType=leader").contains("targetServerType is not valid"));
        assertEquals(List.of(), ports());
    }
}
