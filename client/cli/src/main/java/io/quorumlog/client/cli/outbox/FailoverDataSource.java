package io.quorumlog.client.cli.outbox;

import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

/** Gives each of several hosts its own timeout, as libpq does. The driver has one for all hosts, which a dead host uses up. */
final class FailoverDataSource extends PGSimpleDataSource {
    private static final long serialVersionUID = 1;

    /** The kinds of session that the driver's parameter targetServerType can ask for. */
    private enum Target {
        ANY,
        WRITABLE,
        READ_ONLY
    }

    @Override
    public Connection getConnection() throws SQLException {
        if (getServerNames().length == 1) {
            return super.getConnection();
        }
        final Search search = new Search();
        Optional<Connection> connection = search.first(target());
        if (connection.isEmpty() && getTargetServerType().startsWith("prefer")) {
            connection = search.first(Target.ANY);
        }
        return connection.orElseThrow(search::failure);
    }

    private Target target() throws SQLException {
        return switch (getTargetServerType()) {
            case "any" -> Target.ANY;
            case "primary", "master", "preferPrimary" -> Target.WRITABLE;
            case "secondary", "slave", "preferSecondary", "preferSlave" -> Target.READ_ONLY;
            default -> throw new SQLException("targetServerType is not valid; use primary or preferPrimary");
        };
    }

    /** One attempt to connect. It knows a host by its position in the URL, and never waits twice for the same one. */
    private final class Search {
        private final List<Integer> candidates = new ArrayList<>();
        private final Map<Integer, String> reasons = new TreeMap<>();

        Search() {
            IntStream.range(0, getServerNames().length).forEach(candidates::add);
            // The driver's getLoadBalanceHosts is true also for the value false.
            if (Boolean.parseBoolean(getProperty(PGProperty.LOAD_BALANCE_HOSTS))) {
                Collections.shuffle(candidates);
            }
        }

        Optional<Connection> first(final Target target) {
            for (final Integer host : List.copyOf(candidates)) {
                try {
                    final Optional<Connection> connection = connect(host, target);
                    if (connection.isPresent()) {
                        return connection;
                    }
                    reasons.put(host, target == Target.WRITABLE ? "the session is read-only" : "it is no standby");
                } catch (SQLException e) {
                    candidates.remove(/* element */ host);
                    reasons.put(host, reason(e));
                }
            }
            return Optional.empty();
        }

        SQLException failure() {
            final List<String> parts = new ArrayList<>();
            reasons.forEach(
                    (host, reason) -> parts.add(getServerNames()[host] + ":" + getPortNumbers()[host] + ": " + reason));
            return new SQLException("no host can be used: " + String.join("; ", parts));
        }
    }

    /** Returns nothing if the host offers another kind of session. */
    private Optional<Connection> connect(final int host, final Target target) throws SQLException {
        final Connection connection = sourceOf(host).getConnection();
        boolean isChosen = false;
        try {
            isChosen = target == Target.ANY || target == kindOf(connection);
            return isChosen ? Optional.of(connection) : Optional.empty();
        } finally {
            if (!isChosen) {
                connection.close();
            }
        }
    }

    private PGSimpleDataSource sourceOf(final int host) {
        final PGSimpleDataSource source = new PGSimpleDataSource();
        for (final PGProperty property : PGProperty.values()) {
            source.setProperty(property, getProperty(property));
        }
        source.setServerNames(new String[] {getServerNames()[host]});
        source.setPortNumbers(new int[] {getPortNumbers()[host]});
        source.setDatabaseName(getDatabaseName());
        source.setUser(getUser());
        source.setPassword(getPassword());
        source.setTargetServerType("any");
        if (getConnectTimeout() > 0) {
            // A frozen server accepts the connection, and never answers. Unlike loginTimeout, this does not count
            // Java's own start.
            source.setSocketTimeout(Math.min(getConnectTimeout(), getSocketTimeout()));
        }
        return source;
    }

    private static Target kindOf(final Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SHOW transaction_read_only")) {
            return result.next() && result.getBoolean(1) ? Target.READ_ONLY : Target.WRITABLE;
        }
    }

    /** Only the first line of an error is reported, so each host's reason must fit on it. */
    private static String reason(final SQLException error) {
        if (error.getCause() instanceof SocketTimeoutException) {
            return "it did not answer in time";
        }
        final String message = String.valueOf(error.getMessage());
        return message.lines().findFirst().orElse("").replaceFirst("\\.$", "");
    }
}
