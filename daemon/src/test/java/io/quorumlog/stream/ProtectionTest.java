package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.TableLimits;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a transaction with XOWN changes a protected stream, and no setting leads the leader to change one. */
@NullMarked
final class ProtectionTest {
    private static final String IS_PROTECTED = "ERR the stream 'p' is protected";
    private static final String ABORTED = "-EXECABORT Transaction discarded because of: ";

    private static final List<String> WRITES = """
            XADD p * f v
            XADD p IFLAST 2-0 MAXLEN 0 3-0 f v
            XTRIM p MAXLEN 0
            XDEL p 1
            XDELEX p IDS 1 1
            XSETID p 9
            DEL other p
            UNLINK p other
            EXPIRE p 0
            PEXPIRE p 5
            EXPIREAT p 1
            PEXPIREAT p 1
            PERSIST p
            XCFGSET p MAXAGE 1
            XCFGSET p KEEPLAST 1
            XCFGSET p SCHEDULE at other
            XCFGSET p JOBS OFF
            XGROUP CREATE p g 0
            XACK p g 1
            XNACK p g FAIL IDS 1 1
            XACKDEL p g IDS 1 1
            XCLAIM p g c 0 1 FORCE
            XAUTOCLAIM p g c 0 0
            XCANCEL p key
            ZADD p NX 1900000000000 job
            XJOBADD p k FIELDS f v
            XJOBDONE p g 1-0
            XJOBPROGRESS p g c 1-0 half
            XJOBCANCEL p key:k
            XJOBRETRY p key:k
            XJOBTRACK p 17:k queue:1-0
            FLUSHALL
            FLUSHDB ASYNC
            XCFGSET later SCHEDULE at p
            XGROUP POLICY other g MAXDELIVER 1 DEADLETTER p
            XCFGSET other JOBS g later p
            """.lines().toList();

    private final SingleMember member = new SingleMember(1 << 20, TableLimits.DEFAULT);

    @AfterEach
    void rowsAreConsistent() {
        final ReplicatedTable table = new ReplicatedTable(member.log, TableLimits.DEFAULT, new ImpliedRows());
        table.loadOffline();
        RowAudit.of(table.rows());
    }

    /** Returns the reply to EXEC. */
    private String exec(final String... commands) {
        member.ask("MULTI");
        member.ask(commands);
        return member.ask("EXEC");
    }

    private void createProtected() {
        assertEquals("*3 +OK $3 1-0 $3 2-0", exec("XOWN p", "XADD p 1 f v", "XADD p 2 f v"));
    }

    private boolean isProtected(final String stream) {
        return member.ask("XINFO CONFIG " + stream).contains("protected :1");
    }

    private static void assertHas(final String expected, final String reply) {
        assertTrue(reply.contains(expected), reply);
    }

    @Test
    void everyWriteIsRefusedAloneAndAbortsItsTransaction() {
        createProtected();
        member.ask(
                "XGROUP CREATE other g 0 MKSTREAM",
                "XGROUP POLICY other g MAXDELIVER 3 DEADLETTER dead",
                "XCFGSET later SCHEDULE job-at other REPLACEBY job-key");
        final long lastIndex = member.log.lastIndex();

        for (final String write : WRITES) {
            member.assertError(IS_PROTECTED, write);
            assertHas(ABORTED + IS_PROTECTED, exec("XADD other * f v", write));
            assertHas(ABORTED + IS_PROTECTED, exec("XOWN other", write));
        }
        member.assertError("NOGROUP", "XREADGROUP GROUP g c STREAMS p >");
        assertHas(IS_PROTECTED, exec("XQUEUE DECLARE p"));

        assertEquals(lastIndex, member.log.lastIndex());
        assertEquals(2, member.number("XLEN p"));
    }

    @Test
    void listOfWritesCoversTheCommandTable() {
        final List<Command> others = Stream.of(Command.values())
                .filter(command -> command.diskUse() != DiskUse.NONE
                        && command.streamNames().areGiven())
                .filter(command -> WRITES.stream().noneMatch(write -> write.startsWith(command + " ")))
                .toList();

        assertEquals(List.of(Command.XREADGROUP, Command.XOWN, Command.XPROTECT), others);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "machine:store:log,'machine delete store'",
                "machine:a.b:snapshot:5-0,'machine delete a.b'",
                "election:beat:lease,'election delete beat'",
                "orders,XPROTECT key OFF"
            })
    void errorNamesTheDeletionButTheNameProtectsNothing(final String stream, final String remedy) {
        assertHas(":1", member.ask("XADD " + stream + " 1 f v", "DEL " + stream));

        exec("XOWN " + stream, "XADD " + stream + " 1 f v");

        assertHas(remedy, member.ask("DEL " + stream));
        assertHas(remedy, member.ask("FLUSHALL"));
    }

    @Test
    void longDeletionThatEndsInAProtectedStreamDeletesNothing() {
        createProtected();
        member.ask("XADD s0 1 f v");
        final String names = IntStream.range(0, 300).mapToObj(i -> "s" + i).collect(Collectors.joining(" "));

        member.assertError(IS_PROTECTED, "DEL " + names + " p");

        assertEquals(1, member.number("DEL " + names));
    }

    @Test
    void ownerChangesMessagesButAddsNoGroupOrSetting() {
        createProtected();

        assertEquals("*4 $3 3-0 :1 :1 +OK", exec("XADD p 3 f v", "XDEL p 2", "XTRIM p MINID 2", "XOWN p"));

        assertHas(IS_PROTECTED, exec("XOWN p", "XGROUP CREATE p g 0"));
        assertHas(IS_PROTECTED, exec("XOWN p", "XCFGSET p MAXAGE 5"));
        assertHas("has a consumer group", exec("XOWN new", "XGROUP CREATE new g 0 MKSTREAM"));
        member.assertError("ERR XOWN applies only to its own transaction", "XOWN p");
        member.assertError(IS_PROTECTED, "XADD p * f v");
    }

    @Test
    void ownedStreamsFollowTheFirst() {
        member.ask("XADD old 1 f v", "XADD older 1 f v");
        exec("XOWN old chunks", "XADD old 2 f v", "XADD chunks 1 f v");
        exec("XOWN missing orphan", "XADD orphan 1 f v");
        assertFalse(isProtected("old") || isProtected("chunks") || isProtected("orphan"));

        assertEquals(":1 :0", member.ask("XPROTECT old ON", "XPROTECT old ON"));
        exec("XOWN old chunks index unused", "XADD index 1 f v", "XADD users 1 f v", "XADD older 2 f v");

        assertTrue(isProtected("chunks") && isProtected("index"));
        assertFalse(isProtected("users") || isProtected("older"));
        assertEquals(0, member.number("EXISTS unused missing"));
    }

    @Test
    void abortedTransactionChangesNoProtection() {
        assertHas("equal or smaller", exec("XOWN p", "XADD p 1 f v", "XADD p 1 f v"));
        assertEquals("+OK", member.ask("FLUSHALL"));

        createProtected();
        assertHas("CONFLICT", exec("XPROTECT p OFF", "FLUSHALL", "XREQUIRE p 1"));
        assertHas("CONFLICT", exec("FLUSHALL FORCE", "XREQUIRE p 1"));
        member.assertError(IS_PROTECTED, "DEL p");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XPROTECT p OFF;DEL p",
                "MULTI;XOWN p;DEL p;EXEC",
                "MULTI;XOWN p;PEXPIRE p 500;EXEC",
                "FLUSHALL FORCE",
                "FLUSHDB SYNC FORCE"
            })
    void protectionEndsWithItsStream(final String deletion) {
        createProtected();

        member.ask(deletion.split(";", -1));
        member.idle(3);

        assertEquals(":0 $3 1-0 +OK", member.ask("EXISTS p", "XADD p 1 f v", "FLUSHALL"));
    }

    @ParameterizedTest
    @CsvSource({
        "EXPIRE p 99,PERSIST p,PERSIST",
        "XGROUP CREATE p g 0,XGROUP DESTROY p g,XGROUP DESTROY",
        "XCFGSET p MAXAGE 99999,XCFGSET p MAXAGE 0,MAXAGE",
        "XCFGSET p KEEPLAST 5,XCFGSET p KEEPLAST OFF,KEEPLAST",
        "XCFGSET p SCHEDULE at q,XCFGSET p SCHEDULE OFF,SCHEDULE",
        "XCFGSET later SCHEDULE at p,XCFGSET later SCHEDULE OFF,another target",
        "XGROUP POLICY q g MAXDELIVER 1 DEADLETTER p,XGROUP POLICY q g OFF,another target"
    })
    void streamThatTheLeaderWouldChangeCannotBeProtected(final String setting, final String end, final String remedy) {
        member.ask("XADD p * f v", "XGROUP CREATE q g 0 MKSTREAM", setting);

        assertHas(remedy, member.ask("XPROTECT p ON"));

        member.ask(end);
        assertEquals(1, member.number("XPROTECT p ON"));
    }

    @Test
    void targetOfASettingCannotBeCreatedAsProtected() {
        member.ask("XCFGSET later SCHEDULE at p", "DEL later");

        assertHas(ABORTED + "ERR the stream 'p' can't be protected", exec("XOWN p", "XADD p 1 f v"));

        member.assertError("ERR no such key", "XPROTECT p ON");
        assertEquals(0, member.number("XPROTECT p OFF"));
    }

    @Test
    void protectionSurvivesCompactionAndARestart() {
        createProtected();
        final String garbage = "XADD garbage MAXLEN 1 * f " + "x".repeat(50_000);
        IntStream.range(0, 100).forEach(_ -> member.ask(garbage));
        final long end = member.log.lastIndex();

        member.ask("TRIM " + end + " KEEP");
        member.idle(30);
        member.restart();

        assertTrue(member.log.baseIndex() > 10, "the first file is still there");
        member.assertError(IS_PROTECTED, "DEL p");
    }

    @Test
    void followersForwardOwnersAndRefusalsAlsoAfterAFailover() {
        final ScriptedCluster cluster = new ScriptedCluster(3, 1 << 20, _ -> TableLimits.DEFAULT).forwarding();
        final Member leader = cluster.awaitAllFollow();
        final Member follower = cluster.except(leader).getFirst();
        assertHas("1-0", follower.ask("MULTI", "XOWN p", "XADD p 1 f v", "EXEC"));

        assertEquals("+OK", leader.ask("TRANSFER " + follower.id));
        cluster.awaitAllFollow();

        for (final Member each : cluster.members) {
            assertHas(IS_PROTECTED, each.ask("DEL p"));
            assertHas(IS_PROTECTED, each.ask("FLUSHALL"));
            assertHas("*2 +OK $", each.ask("MULTI", "XOWN p", "XADD p * f v", "EXEC"));
        }
    }
}
