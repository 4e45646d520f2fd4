package io.quorumlog.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.command.Permission;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The command table agrees with {@code docs/reference/protocol.md} and {@code connections.md}. */
final class CommandTableTest {
    private static final Pattern COMMAND = Pattern.compile("`([A-Z]+)[ `]");

    private final String pages = Files.readString(Path.of("../docs/reference/protocol.md"))
            + Files.readString(Path.of("../docs/reference/connections.md"));

    CommandTableTest() throws IOException {}

    @Test
    void pageListsEveryCommandAndNoOther() {
        final Set<String> documented = commandsIn("Commands", row -> true, 0);
        documented.addAll(commandsIn("For Redis libraries", row -> true, 0));
        documented.removeAll(Set.of("MASTERS", "SLAVES", "SENTINELS")); // subcommands of SENTINEL

        assertEquals(names(command -> true), documented);
    }

    @Test
    void pageNamesTheCommandsThatOnlyTheLeaderServes() {
        assertEquals(
                names(command -> command.is(CommandFlag.LEADER_ONLY)),
                commandsIn("Commands", row -> row.get(2).equals("leader"), 0));
    }

    @Test
    void pageNamesThePermissionOfEachCommand() {
        assertEquals(
                names(command -> command.permission(2) == Permission.APPEND),
                commandsIn("Users", row -> row.get(0).equals("`append`"), 1));
        assertEquals(
                names(command -> command.permission(2) == Permission.ADMIN),
                commandsIn("Users", row -> row.get(0).equals("`admin`"), 1));
    }

    @Test
    void commandIsFoundByItsWholeNameInAnyCase() {
        for (final Command command : Command.values()) {
            final String name = command.lowerCaseName();
            assertEquals(command, find(name));
            assertEquals(command, find(command.name()));
            assertNull(find(name + name));
            assertNull(find(name.charAt(0) + "?" + name.substring(2)));
        }
        assertNull(find(""));
    }

    private static Command find(final String name) {
        return Command.find(new UnsafeBuffer(("  " + name).getBytes(StandardCharsets.US_ASCII)), 2, name.length());
    }

    private static Set<String> names(final Predicate<Command> wanted) {
        return Arrays.stream(Command.values())
                .filter(wanted)
                .map(Command::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The commands in one column of the tables of a section, including its subsections. */
    private Set<String> commandsIn(final String heading, final Predicate<List<String>> rows, final int column) {
        return pages.split("(?m)^## " + heading + "$")[1]
                .split("(?m)^##? ")[0]
                .lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> List.of(line.substring(2, line.length() - 2).split(" \\| ")))
                .filter(rows)
                .flatMap(row -> COMMAND.matcher(row.get(column)).results())
                .map(found -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
