package io.quorumlog.codec.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the rows of the command table must satisfy. */
final class CommandRowsTest {

    @Test
    void everyFlagHasABitOfItsOwn() {
        assertTrue(CommandFlag.values().length <= Long.SIZE);
    }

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
