package io.quorumlog.stream;

import static io.quorumlog.stream.KeyedSchedule.SETTING;
import static io.quorumlog.stream.KeyedSchedule.add;
import static io.quorumlog.stream.KeyedSchedule.assertHas;
import static io.quorumlog.stream.KeyedSchedule.numbers;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stream with REPLACEBY during SCHEDULE OFF. */
@Tag("slow")
class SuspendedKeysTest {
    private static final String SUSPENDED = "TRYAGAIN SCHEDULE OFF has suspended";
    private static final String FIRST = "XADD later NOMKSTREAM IDMP p 1 * n #1 at +5s k a";

    private final SingleMember member = new SingleMember(8 << 20, TableLimits.DEFAULT);
    private String firstId = "";

    @BeforeEach
    void suspend() {
        member.ask(SETTING, "XADD jobs 1 f v", "XGROUP CREATE jobs g 0", "XREADGROUP GROUP g c STREAMS jobs >");
        firstId = member.ask(FIRST);
        member.ask("XCFGSET later SCHEDULE OFF");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            XADD later NOMKSTREAM IDMP p 2 * n #2 at +1s k a   | [2]
            XADD later NOMKSTREAM IDMP p 2 NOKEY * n #2 at +1s | [2, 1]
            XADD later * k b n #2 at 0                         | [2, 1]
            XADD later EARLIEST * n #2 at +1h k a              | [2]
            XCANCEL later a                                    | []
            """)
    void changeIsRefusedUntilTheScheduleResumes(final String request, final String moved) {
        final String[] report = {"MULTI", "XACK jobs g IFOWNER c 1-0", request, "EXEC"};
        member.assertError(SUSPENDED, request);
        assertHas("-EXECABORT Transaction discarded because of: " + SUSPENDED, member.ask(report));
        assertEquals(List.of(1), numbers(member.client, "later"));

        member.ask("XCFGSET later SCHEDULE at jobs");
        member.idle(1);
        assertHas("*2 :1 ", member.ask(report));
        member.idle(6);
        assertEquals(moved, numbers(member.client, "jobs").toString());
    }

    @Test
    void knownIdempotentIdGetsItsAnswer() {
        assertEquals(firstId, member.ask(FIRST));
    }

    @Test
    void importAddsMessagesAndLetsNoOtherRequestPass() {
        final String copy = "XADD later IFLAST " + firstId.split(" ", -1)[1] + " 1800000000000-0 k b at 0";
        assertHas("1800000000000-0 -" + SUSPENDED, member.ask(copy, add("a", "+1s", 2)));
    }

    @Test
    void endOfAnImportSuspendsAStreamThatHadNoKeys() {
        final String request = "XADD copy * k a at 0";
        member.ask(request, request, "XCFGSET copy SCHEDULE OFF REPLACEBY k");
        member.assertError(SUSPENDED, request);
    }

    @Test
    void streamCanBeUsedAsAnOrdinaryOne() {
        member.ask("XADD later * f k n #2", "XCFGSET later REPLACEBY OFF", add("a", "+1s", 3));
        assertEquals(List.of(1, 2, 3), numbers(member.client, "later"));
        member.assertError("ERR XCANCEL needs", "XCANCEL later a");
    }
}
