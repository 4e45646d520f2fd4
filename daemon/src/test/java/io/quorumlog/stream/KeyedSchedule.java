package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the tests of REPLACEBY share. Jobs move from 'later' to 'jobs', and have a number such as #1. */
final class KeyedSchedule {
    static final String SETTING = "XCFGSET later SCHEDULE at jobs REPLACEBY k";
    static final long DAY_MS = 86_400_000;

    private KeyedSchedule() {}

    /** Tabs keep the words of a rule in one argument. */
    static String add(final Object key, final String time, final int number) {
        return "XADD later * k " + key + " at " + time.replace(' ', '\t') + " n #" + number;
    }

    static String[] each(final int count, final IntFunction<String> request) {
        return IntStream.rangeClosed(1, count).mapToObj(request).toArray(String[]::new);
    }

    static Stream<String> matches(final String regex, final String reply) {
        return Pattern.compile(regex).matcher(reply).results().map(found -> found.group(1));
    }

    static List<Integer> numbers(final ReplicaClient client, final String stream) {
        return matches("#(\\d+)", client.ask("XRANGE " + stream + " - +"))
                .map(Integer::valueOf)
                .toList();
    }

    /** The due times of the jobs in the target. */
    static List<Long> runs(final ReplicaClient client) {
        return matches(" at \\$13 (\\d+)", client.ask("XRANGE jobs - +"))
                .map(Long::valueOf)
                .toList();
    }

    static long timeOf(final ReplicaClient client, final Object key) {
        final String reply = client.ask("XINFO SCHEDULED later KEY " + key);
        assertTrue(reply.matches("\\*1 .* :\\d+"), reply);
        return Long.parseLong(reply.substring(reply.indexOf(':') + 1));
    }

    static void assertHas(final String text, final Object whole) {
        assertTrue(whole.toString().contains(text), whole::toString);
    }

    static RowMap auditedRows(final ReplicaLog log) {
        final ReplicatedTable table = new ReplicatedTable(log, TableLimits.DEFAULT, new ImpliedRows());
        table.loadOffline();
        assertDoesNotThrow(() -> RowAudit.of(table.rows()));
        return table.rows();
    }
}
