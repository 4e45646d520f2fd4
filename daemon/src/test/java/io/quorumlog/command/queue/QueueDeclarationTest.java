package io.quorumlog.command.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.command.queue.QueueClient.Answer;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.table.TableLimits;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of XQUEUE OPEN, DECLARE and UPDATE. The tables use the abbreviations of {@link #expand}. */
@NullMarked
final class QueueDeclarationTest {
    private final SingleMember member = new SingleMember(2 << 20, TableLimits.DEFAULT);
    private final QueueClient client = new QueueClient(member.client);

    private static String expand(final String cell) {
        return cell.replace("<queue>", "XQUEUE DECLARE q")
                .replace("<group>", "XGROUP CREATE q workers 0 MKSTREAM")
                .replace("<policy>", "XGROUP POLICY q workers")
                .replace("<times>", "REDELIVER 30000 BACKOFF 600000")
                .replace("<dead>", "MAXDELIVER 5 DEADLETTER q:dead")
                .replace("<trim>", "XCFGSET q TRIMACKED 0")
                .replace("<schedule>", "XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key")
                .replace("<defaults>", "changed redeliver off 30000; changed backoff off 600000")
                .replaceAll("^-$", "");
    }

    /** Also checks that a repeat is a read. */
    private void assertPlan(final String state, final String request, final String commands, final String differences) {
        client.given(expand(state));

        final Answer answer = client.exec(request);

        assertEquals("", answer.error());
        assertEquals(expand(commands), answer.commands());
        assertEquals(expand(differences), answer.differences());
        final long lastIndex = member.log.lastIndex();
        final Answer repeat = client.exec(request);
        assertEquals("", repeat.commands() + repeat.error());
        assertEquals(repeat, client.read(request));
        assertEquals(lastIndex, member.log.lastIndex());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            - | DECLARE q | <group>; <policy> <times> <dead>; <trim>
            - | UPDATE q SCHEDULED 1 TRIMACKED 7 | <group>; <policy> <times> <dead>; XCFGSET q TRIMACKED 7; <schedule>
            - | DECLARE q REDELIVER 900000 | <group>; <policy> REDELIVER 900000 BACKOFF 900000 <dead>; <trim>
            - | DECLARE q MAXPENDING 3 UNORDERED 1 | <group>; <policy> <times> MAXPENDING 3 <dead> UNORDERED; <trim>
            - | declare q orderby off | <group>; <policy> <times> ORDERBY off <dead>; <trim>
            - | DECLARE q RATE 2 RATE-MS 1000 | <group>; <policy> <times> <dead>; XGROUP RATE q workers 2 1000; <trim>
            - | DECLARE q TRACKED 1 | <group>; <policy> <times> <dead>; <trim>; <schedule>; XCFGSET q JOBS workers q:scheduled q:outcomes
            - | DECLARE q KEEPLAST 0 | <group>; <policy> <times> <dead>; <trim>; XCFGSET q:dead KEEPLAST 0
            - | DECLARE q MINDELIVER 9 | <group>; <policy> <times> MAXDELIVER 9 DEADLETTER q:dead; <trim>
            - | DECLARE q MINDELIVER 9 MAXDELIVER 5 | <group>; <policy> <times> <dead>; <trim>
            XADD q 1 f v | DECLARE q | <group>; <policy> <times> <dead>
            <queue> SCHEDULED 1; DEL q; XADD q 1 f v | DECLARE q | <group>; <policy> <times> <dead>; <trim>
            <queue> SCHEDULED 1; DEL q:scheduled | DECLARE q SCHEDULED 1 | <schedule>
            <queue> SCHEDULED 1; XCFGSET q:scheduled SCHEDULE OFF | DECLARE q SCHEDULED 1 | -
            <queue> | DECLARE q GROUP audit | XGROUP CREATE q audit 0 MKSTREAM; XGROUP POLICY q audit <times> <dead>
            <queue> | OPEN q ONDEAD 7-0 | XGROUP CREATE q:dead on-dead:workers 7-0 MKSTREAM; XGROUP POLICY q:dead on-dead:workers <times>
            """)
    void whatIsMissingIsCreated(final String state, final String request, final String commands) {
        assertPlan(state, request, commands, "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <queue> | ORDERBY k | <policy> <times> ORDERBY k <dead> | changed orderby off k
            <queue> | MAXPENDING 1 | <policy> <times> MAXPENDING 1 <dead> | changed maxpending off 1
            <queue> | MAXPENDING 4 UNORDERED 1 | <policy> <times> MAXPENDING 4 <dead> UNORDERED | changed maxpending off 4; changed unordered off 1
            <queue> | RATE 2 RATE-MS 1000 | XGROUP RATE q workers 2 1000 | changed rate off 2; changed rate-ms off 1000
            <queue> MAXPENDING 4 | ORDERBY k | <policy> <times> MAXPENDING 4 ORDERBY k <dead> | changed orderby off k
            <queue> ORDERBY k | MAXPENDING 4 | <policy> <times> MAXPENDING 4 ORDERBY k <dead> | changed maxpending 10000 4
            <queue> ORDERBY k | MAXPENDING 10000 | - | -
            <queue> ORDERBY k MAXPENDING 4 RATE 2 RATE-MS 1000 | SCHEDULED 1 | <schedule> | -
            <group> | RATE 2 RATE-MS 1000 | XGROUP RATE q workers 2 1000 | changed rate off 2; changed rate-ms off 1000
            <group> | ORDERBY k | <policy> <times> ORDERBY k <dead> | <defaults>; changed orderby off k; changed maxdeliver off 5
            <group>; <policy> <dead> | MAXPENDING 2 | <policy> REDELIVER 30000 MAXPENDING 2 <dead> | changed redeliver off 30000; changed maxpending off 2
            <group>; <policy> REDELIVER 7 | ORDERBY k | <policy> REDELIVER 7 ORDERBY k | changed orderby off k
            """)
    void declaredGuaranteeIsAdded(
            final String state, final String options, final String commands, final String differences) {
        for (final String mode : new String[] {"DECLARE", "UPDATE"}) {
            client.given("FLUSHALL");
            assertPlan(state, mode + " q " + options, commands, differences);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <queue> | DECLARE q REDELIVER 7 MAXDELIVER 9 | kept redeliver 30000 7; kept maxdeliver 5 9
            <queue> | DECLARE q BACKOFF 7 | kept backoff 600000 7
            <queue> | DECLARE q KEEPLAST 3 | kept keeplast off 3
            <queue> | UPDATE q MINDELIVER 9 | -
            <queue> | UPDATE q TRIMACKED 3 | kept trimacked 0 3
            <queue> MAXPENDING 4 | UPDATE q MAXPENDING 8 UNORDERED 1 | kept maxpending 4 8; kept unordered off 1
            <queue> MAXPENDING 1 | DECLARE q MAXPENDING 8 | kept maxpending 1 8
            <queue> RATE 2 RATE-MS 1000 | UPDATE q RATE 3 RATE-MS 500 | kept rate 2 3; kept rate-ms 1000 500
            <queue> TRACKED 1 JOBS-MAXAGE 9000 | UPDATE q TRACKED 1 JOBS-MAXAGE 8000 | kept jobs-maxage 9000 8000
            <queue> TRACKED 1; <queue> GROUP b | DECLARE q GROUP b TRACKED 1 | kept jobs-group workers b
            <group> | DECLARE q REDELIVER 7 TRIMACKED 0 | kept redeliver off 7; kept trimacked off 0
            <queue> MAXDELIVER 20 | OPEN q MINDELIVER 9 | -
            <group>; <policy> REDELIVER 7 | OPEN q MINDELIVER 9 | -
            """)
    void otherNumbersAreKept(final String state, final String request, final String differences) {
        assertPlan(state, request, "", differences);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <queue> | OPEN q MINDELIVER 10 | <policy> <times> MAXDELIVER 10 DEADLETTER q:dead | changed maxdeliver 5 10
            <queue> ORDERBY k | UPDATE q MAXDELIVER 2 | <policy> <times> MAXPENDING 10000 ORDERBY k MAXDELIVER 2 DEADLETTER q:dead | changed maxdeliver 5 2
            <queue> | UPDATE q REDELIVER 900000 | <policy> REDELIVER 900000 BACKOFF 900000 <dead> | changed redeliver 30000 900000; changed backoff 600000 900000
            <queue> KEEPLAST 3 | UPDATE q KEEPLAST 4 | XCFGSET q:dead KEEPLAST 4 | changed keeplast 3 4
            <group> | UPDATE q KEEPLAST 4 | XCFGSET q:dead KEEPLAST 4 | changed keeplast off 4
            <group> | UPDATE q MAXDELIVER 5 | <policy> <times> <dead> | <defaults>; changed maxdeliver off 5
            <group>; <policy> MAXDELIVER 2 DEADLETTER d | UPDATE q MAXDELIVER 3 KEEPLAST 4 | <policy> MAXDELIVER 3 DEADLETTER d; XCFGSET d KEEPLAST 4 | changed maxdeliver 2 3; changed keeplast off 4
            <queue> | DECLARE q TRACKED 1 | <schedule>; XCFGSET q JOBS workers q:scheduled q:outcomes | changed tracked off 1
            """)
    void everyChangeIsReported(
            final String state, final String request, final String commands, final String differences) {
        assertPlan(state, request, commands, differences);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <queue> GROUP a | OPEN q | a
            <queue> GROUP a | DECLARE q ORDERBY k | a
            <queue> GROUP a; XGROUP CREATE q on-dead:x 0 | OPEN q | a
            <queue> GROUP a; <queue> GROUP workers | DECLARE q MAXDELIVER 9 | -
            <queue> GROUP a; <queue> GROUP workers | DECLARE q ORDERBY k | workers
            <queue> GROUP a; <queue> GROUP workers | UPDATE q GROUP a | a
            <queue> GROUP a; <queue> GROUP workers | UPDATE q SCHEDULED 1 | -
            <queue> GROUP a; <queue> GROUP workers | UPDATE q ORDERBY k | workers
            <queue> ONDEAD $ | OPEN q:dead GROUP on-dead:workers | on-dead:workers
            """)
    void groupIsResolved(final String state, final String request, final String group) {
        client.given(expand(state));

        final Answer answer = client.exec(request);

        assertEquals("", answer.error());
        assertEquals(expand(group), answer.group());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            <queue> ORDERBY a | DECLARE q ORDERBY b SCHEDULED 1 | CONFLICT the queue 'q' has ORDERBY 'a', not 'b'; change
            <queue> ORDERBY a | UPDATE q ORDERBY b MAXDELIVER 9 | CONFLICT the queue 'q' has ORDERBY 'a'
            <queue> MAXPENDING 4 | DECLARE q MAXPENDING 1 | CONFLICT the queue 'q' has MAXPENDING 4, so it lacks
            <queue> MAXPENDING 1 UNORDERED 1 | UPDATE q MAXPENDING 1 | CONFLICT the queue 'q' has MAXPENDING 1 UNORDERED,
            <queue> MAXPENDING 4 UNORDERED 1 | DECLARE q ORDERBY k | CONFLICT the queue 'q' can't have ORDERBY
            <queue> ORDERBY k | DECLARE q MAXPENDING 1 UNORDERED 1 | CONFLICT the queue 'q' can't have ORDERBY
            XADD q:scheduled 1 f v | DECLARE q SCHEDULED 1 | CONFLICT the stream 'q:scheduled' serves another purpose
            XCFGSET q:scheduled SCHEDULE at q | DECLARE q SCHEDULED 1 | CONFLICT the stream 'q:scheduled' serves
            <group>; <policy> MAXDELIVER 2 DEADLETTER d | OPEN q ONDEAD $ | CONFLICT ONDEAD needs the dead letters in 'q:dead'
            <queue>; XQUEUE DECLARE q:dead | OPEN q ONDEAD $ | CONFLICT the stream 'q:dead' has TRIMACKED
            <group> | DECLARE q TRACKED 1 | CONFLICT TRACKED needs a dead-letter stream
            - | OPEN q | ERR no such key
            XADD q 1 f v | OPEN q | NOGROUP the queue 'q' lacks the consumer group 'workers'
            <queue> | OPEN q GROUP a MINDELIVER 9 | NOGROUP the queue 'q' lacks the consumer group 'a'
            <queue>; <queue> GROUP a | OPEN q | ERR the queue 'q' has 2 consumer groups;
            <queue>; <queue> GROUP a | UPDATE q MAXDELIVER 9 | ERR the queue 'q' has 2 consumer groups;
            <queue>; <queue> GROUP a | DECLARE q TRACKED 1 ORDERBY k | ERR the queue 'q' has 2 consumer groups;
            <queue> GROUP a; <queue> GROUP b | DECLARE q RATE 1 RATE-MS 100 | ERR the queue 'q' has 2 consumer groups;
            - | DECLARE q BACKOFF 7 | ERR the queue 'q' can't have a backoff of 7 ms
            <queue> | UPDATE q BACKOFF 7 | ERR the queue 'q' can't have a backoff of 7 ms
            <queue> | DECLARE q ORDERBY k RATE 1 RATE-MS 1 | ERR the span in milliseconds
            - | DECLARE q ONDEAD soon | ERR Invalid stream ID
            - | DECLARE q RATE 1 | ERR RATE and RATE-MS must be given together
            - | DECLARE q RATE OFF | ERR RATE
            - | DECLARE q TRACKED 0 | ERR TRACKED
            - | DECLARE q ORDERBY | ERR the option ORDERBY must be given once
            - | DECLARE q ORDERBY a ORDERBY a | ERR the option ORDERBY must be given once
            - | DECLARE q COLOR red | ERR XQUEUE DECLARE has no option 'COLOR'
            <queue> | OPEN q ORDERBY k | ERR XQUEUE OPEN has no option 'ORDERBY'
            """)
    void refusalChangesNothing(final String state, final String request, final String error) {
        client.given("XADD other 1 f v;" + expand(state));
        final long lastIndex = member.log.lastIndex();
        final String before = member.ask("KEYS *", "XINFO CONFIG q workers");

        final String actual = client.exec(request).error();

        assertTrue(actual.startsWith(error), actual);
        assertEquals(lastIndex, member.log.lastIndex());
        assertEquals(before, member.ask("KEYS *", "XINFO CONFIG q workers"));
    }

    @Test
    void nameWithoutRoomForItsSuffixIsRefused() {
        final String error =
                client.exec("DECLARE " + "q".repeat(256) + " SCHEDULED 1").error();

        assertTrue(error.startsWith("ERR the stream name has 261 bytes"), error);
        assertEquals(0, member.number("DBSIZE"));
    }

    @Test
    void changeMustBeAloneInItsTransaction() {
        final String refusal = "ERR XQUEUE would change the queue 'q'";
        member.assertError(refusal, "XQUEUE DECLARE q");
        assertTrue(member.ask("MULTI", "XADD other 1 f v", "XQUEUE DECLARE q", "EXEC")
                .contains(refusal));
        assertEquals(0, member.number("DBSIZE"));
    }

    @Test
    void replyIsAMapWithThePoliciesAfterTheChange() {
        client.given("XQUEUE DECLARE q REDELIVER 7000 ONDEAD $");
        member.ask("HELLO 3");

        final String reply = member.ask("MULTI", "XQUEUE OPEN q MINDELIVER 9 ONDEAD $", "EXEC");

        assertTrue(reply.startsWith("+OK +QUEUED *1 %5 $8 commands *1 *12 $6 XGROUP "), reply);
        assertEquals(
                "$11 differences *1 *4 $7 changed $10 maxdeliver $1 5 $1 9 $5 group $7 workers"
                        + " $6 policy " + member.ask("XINFO CONFIG q workers")
                        + " $13 ondead-policy " + member.ask("XINFO CONFIG q:dead on-dead:workers"),
                reply.substring(reply.indexOf("$11 differences")));
    }

    @Test
    void lateOrderHoldsForTheJobsThatWait() {
        client.given("XQUEUE DECLARE q; XADD q 1 account a; XADD q 2 account a; XQUEUE DECLARE q ORDERBY account");

        final String delivered = member.ask("XREADGROUP GROUP workers c STREAMS q >");

        assertEquals("*1 *2 $1 q *1 *2 $3 1-0 *2 $7 account $1 a", delivered);
    }

    @Test
    void expiredQueueIsCreatedAgain() {
        client.given("XQUEUE DECLARE q; PEXPIRE q 5");
        member.clockJumpMs = 10;

        assertPlan("", "DECLARE q", "<group>; <policy> <times> <dead>; <trim>", "");
    }

    @Test
    void readOnlyNodeServesOnlyUnchangedDeclarations() {
        client.given("XQUEUE DECLARE q SCHEDULED 1");
        member.isReadOnly = true;
        member.restart();
        final QueueClient restarted = new QueueClient(member.client);
        final long lastIndex = member.log.lastIndex();

        assertEquals(new Answer("", "", "workers", ""), restarted.exec("DECLARE q SCHEDULED 1"));
        assertTrue(restarted.exec("DECLARE q ORDERBY k").error().startsWith("READONLY"));
        assertTrue(restarted.exec("DECLARE other").error().startsWith("READONLY"));
        assertEquals(lastIndex, member.log.lastIndex());
    }
}
