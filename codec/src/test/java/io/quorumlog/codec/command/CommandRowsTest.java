package io.quorumlog.codec.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the rows of the command table say about streams and disk space. */
final class CommandRowsTest {
    /** The words S and T are names of streams, and no others are. */
    private static final String REQUESTS = """
            XADD S MAXLEN 5 * F V
            XRANGE S - +
            XREVRANGE S + -
            XREAD COUNT 1 BLOCK 0 STREAMS S T 0 0
            XLEN S
            XTRIM S MAXLEN 0
            XDEL S 1 2
            XSETID S 1
            XGROUP CREATE S G 0
            XGROUP POLICY S DEADLETTER MAXDELIVER 3 DEADLETTER T
            XGROUP HELP
            XREADGROUP GROUP STREAMS STREAMS NOACK CLAIM 5 STREAMS S T > >
            XACK S G 1
            XNACK S G FAIL IDS 1 1
            XACKDEL S G IDS 1 1
            XDELEX S IDS 1 1
            XPENDING S G
            XCLAIM S G C 0 1
            XAUTOCLAIM S G C 0 0
            XINFO CONSUMERS S G
            XCFGSET S IDMP-DURATION 5
            DEL S T
            UNLINK S T
            EXISTS S T
            WATCH S T
            TYPE S
            TTL S
            PTTL S
            EXPIRE S 1
            PEXPIRE S 1
            EXPIREAT S 1
            PEXPIREAT S 1
            PERSIST S
            """;

    @Test
    void everyRowThatNamesStreamsFindsThemInARequest() {
        final Set<Command> tried = EnumSet.noneOf(Command.class);
        for (final String request : REQUESTS.lines().toList()) {
            final List<String> words = List.of(request.split(" ", -1));
            final Command command = Command.valueOf(words.get(0));
            tried.add(command);

            assertEquals(
                    IntStream.range(0, words.size())
                            .filter(at -> words.get(at).matches("[ST]"))
                            .boxed()
                            .toList(),
                    command.streamNames().positions(words).boxed().toList(),
                    request);
        }
        assertEquals(
                Arrays.stream(Command.values())
                        .filter(command -> command.streamNames() != StreamNames.NONE
                                && command.streamNames() != StreamNames.ANY_STREAM)
                        .toList(),
                List.copyOf(tried));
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
