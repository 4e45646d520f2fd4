package io.quorumlog.codec.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the rows of the command table say about disk space. */
final class CommandRowsTest {

    @Test
    void commandThatNeedsTheAppendPermissionSaysHowItUsesTheDisk() {
        assertEquals(
                List.of(),
                Arrays.stream(Command.values())
                        .filter(command ->
                                command.permission(1) == Permission.APPEND && command.diskUse() == DiskUse.NONE)
                        .toList());
    }
}
