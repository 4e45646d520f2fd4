package io.quorumlog.client;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Knows the commands that change nothing, which alone may be repeated after a lost reply. An unknown command counts as a change.
 *
 * <p>The library needs nothing but the JDK, so it holds an extract of the command table. {@code ReadOnlyCommandsTest} derives that extract
 * from the table, and prints it if this one differs.
 */
@NullMarked
final class ReadOnlyCommands {
    static final Set<String> ALWAYS = names("""
            AUTH CLIENT COMMAND DBSIZE DISCARD ECHO EVENTS EXISTS HELLO HELP INFO KEYS LAST LEADER MEMBERS METRICS
            PING PSUBSCRIBE PTTL PUNSUBSCRIBE QUIT READ RECORDS RESET ROLE SCAN SELECT SENTINEL STATUS SUBSCRIBE TAIL
            TIME TTL TYPE UNSUBSCRIBE UNWATCH WAIT WAITAOF WATCH WRITERS XINFO XJOBGET XJOBLIST XLEN XPENDING XQUEUE
            XRANGE XREAD XREQUIRE XREVRANGE ZCOUNT
            """);

    /** These report a value, and set it if they have an argument. */
    static final Set<String> WITHOUT_ARGUMENTS = names("COMPACTION LEVEL");

    /** These subcommands of CLIENT write nothing to the log, but act on other connections. */
    private static final Set<String> ON_OTHER_CLIENTS = names("KILL UNBLOCK");

    private ReadOnlyCommands() {}

    static boolean includes(final byte[][] command) {
        final String name = upperCase(command[0]);
        if (command.length == 1) {
            return ALWAYS.contains(name) || WITHOUT_ARGUMENTS.contains(name);
        }
        final boolean actsOnOthers = name.equals("CLIENT") && ON_OTHER_CLIENTS.contains(upperCase(command[1]));
        return ALWAYS.contains(name) && !actsOnOthers;
    }

    private static String upperCase(final byte[] word) {
        return new String(word, StandardCharsets.ISO_8859_1).toUpperCase(Locale.ROOT);
    }

    private static Set<String> names(final String text) {
        return Set.of(text.strip().split("\\s+", -1));
    }
}
