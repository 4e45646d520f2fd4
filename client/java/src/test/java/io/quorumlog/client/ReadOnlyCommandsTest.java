package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.command.Permission;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Derives the library's extract from the command table. After a change of the table, copy the expected names. */
@NullMarked
final class ReadOnlyCommandsTest {
    @Test
    void extractMatchesTheCommandTable() {
        assertEquals(names(ReadOnlyCommandsTest::changesNothing), sorted(ReadOnlyCommands.ALWAYS));
        assertEquals(
                names(command -> command.is(CommandFlag.ADMIN_WITH_ARGUMENT)),
                sorted(ReadOnlyCommands.WITHOUT_ARGUMENTS));
    }

    /** An administrator's command can act without a write. The writes of EXEC are in the rows of the commands that it runs. */
    private static boolean changesNothing(final Command command) {
        final boolean administers =
                command.permission(1) == Permission.ADMIN && !command.is(CommandFlag.ALLOWED_WHEN_READ_ONLY);
        return command.diskUse() == DiskUse.NONE && !administers && command != Command.EXEC;
    }

    private static String names(final Predicate<Command> test) {
        return sorted(
                Stream.of(Command.values()).filter(test).map(Command::name).collect(Collectors.toSet()));
    }

    private static String sorted(final Set<String> names) {
        return String.join(" ", new TreeSet<>(names));
    }
}
