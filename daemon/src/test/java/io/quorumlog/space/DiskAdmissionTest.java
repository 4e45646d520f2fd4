package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.table.TableLimits;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which writes stop as the members' disks and tables fill, and how they resume. */
@SuppressWarnings("NullAway.Init") // Each test builds its own members.
class DiskAdmissionTest {
    private static final String MESSAGE = " * f " + "v".repeat(1000);
    private static final String CAPPED = "XADD capped MAXLEN 5" + MESSAGE;
    private static final String BACKLOG = "XADD backlog" + MESSAGE;
    /** Once a disk has been full for a while, writes fail instead of waiting for space. */
    private static final int RECLAIM_MS = 3000;

    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private Member leader;

    /** Restarts the members with disks of these sizes. Member 1 leads. */
    private void start(final String mode, final int... diskKib) {
        for (final Member each : cluster.members) {
            cluster.cutOff(each);
            each.disk.size = 1024L * diskKib[each.id - 1];
            each.limits = new TableLimits(4096, 4096, 16, 100, 100).withTableBytes(each.limits.tableBytes());
            each.restart();
        }
        cluster.connect(cluster.members);
        leader = cluster.awaitAllFollow();
        assertEquals(1, leader.id);
        assertEquals("+OK", leader.ask("COMPACTION " + mode));
    }

    /** The pauses scale the rate of writes to the size of the disks. */
    private void write(final int times, final String request) {
        for (int i = 0; i < times; i++) {
            final String reply = leader.ask(request);
            assertFalse(reply.startsWith("-"), reply);
            cluster.run(5);
        }
    }

    private String untilRefused(final IntFunction<String> request) {
        for (int i = 0; i < 5000; i++) {
            final String reply = leader.ask(request.apply(i));
            if (reply.startsWith("-")) {
                assertTrue(reply.startsWith("-OOM"), reply);
                return reply;
            }
        }
        throw new AssertionError("never refused");
    }

    private static String find(final String regex, final Object text) {
        final Matcher matcher = Pattern.compile(regex).matcher(text.toString());
        assertTrue(matcher.find(), text::toString);
        return matcher.group(1);
    }

    private void assertAllServe(final String request) {
        cluster.awaitAllFollow();
        final String expected = leader.ask(request);
        assertFalse(expected.startsWith("-"), expected);
        for (final Member each : cluster.members) {
            assertEquals(expected, each.ask(request));
        }
    }

    @Test
    @Tag("slow")
    void autoStartsEarlyEnoughForTheSmallestDisk() {
        start("auto", 4096, 2048, 512);
        final Member smallest = cluster.members.get(2);
        smallest.afterFrame = () -> assertFalse(smallest.disk.isUsingReserve());
        write(100, BACKLOG);
        write(2000, CAPPED);
        assertEquals(":100", leader.ask("XLEN backlog"));
        assertAllServe("XRANGE backlog - +");
    }

    @ParameterizedTest
    @CsvSource({"auto,DEL backlog", "auto,XTRIM backlog MAXLEN 50", "auto,FLUSHALL", "off,DEL backlog"})
    @Tag("slow")
    void writesStopInStagesAndADeletionResumesThem(final String mode, final String deletion) {
        start(mode, 512, 512, 512);
        write(1, "XGROUP CREATE backlog g 0 MKSTREAM");
        // Large enough that the log is almost all live.
        final String error = untilRefused(i -> BACKLOG + "v".repeat(1500));
        final String delivery = "XREADGROUP GROUP g c COUNT 1 STREAMS backlog >";
        final String id = find(" (\\d+-\\d+) ", leader.ask(delivery));
        untilRefused(i -> delivery);
        assertTrue(leader.ask("XCLAIM backlog g d 0 " + id).startsWith("-OOM"));
        assertEquals(":1", leader.ask("XACK backlog g " + id));
        untilRefused(i -> "XGROUP SETID backlog g " + i);
        assertTrue(leader.disk.freeBytes() > 2 * ScriptedCluster.FILE_BYTES);
        assertAllServe("XRANGE backlog - + COUNT 3");

        write(1, deletion);
        if (mode.equals("off")) {
            write(1, find("including unfinished jobs. Then send (.*) to release", error));
        }
        cluster.run(RECLAIM_MS);
        write(100, BACKLOG);
        assertAllServe("XLEN backlog");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL backlog", "XTRIM backlog MAXLEN 1", "FLUSHALL"})
    @Tag("slow")
    void deletionWorksOnTheReserveEvenAfterARestart(final String deletion) {
        start("auto", 512, 512, 512);
        write(1, "XADD quiet 1 f v");
        write(100, BACKLOG + "v".repeat(1500));
        cluster.members.forEach(each -> each.disk.fill());
        start("auto", 512, 512, 512);
        cluster.run(30_000);
        assertTrue(leader.disk.isUsingReserve());
        assertTrue(leader.ask(BACKLOG).startsWith("-OOM"));
        assertAllServe("XLEN backlog");

        write(1, deletion);
        cluster.run(RECLAIM_MS);
        write(50, BACKLOG);
        assertAllServe("XRANGE quiet - +");
    }

    @Test
    @Tag("slow")
    void protectedStreamIsDeletedOnPurposeOnTheReserve() {
        start("auto", 512, 512, 512);
        write(100, BACKLOG + "v".repeat(1500));
        write(1, "XPROTECT backlog ON");
        cluster.members.forEach(each -> each.disk.fill());
        start("auto", 512, 512, 512);
        cluster.run(30_000);
        assertTrue(leader.disk.isUsingReserve());
        assertTrue(leader.ask("DEL backlog").contains("is protected"));

        write(1, "XPROTECT backlog OFF");
        write(1, "DEL backlog");

        cluster.run(RECLAIM_MS);
        write(50, BACKLOG);
    }

    /** The monotonic clock counts from the boot. */
    @Test
    void writeWaitsForTheFirstDeletionSoonAfterABoot() {
        start("auto", 512, 512, 512);
        write(100, BACKLOG + "v".repeat(1500));
        cluster.members.forEach(each -> each.disk.fill());
        cluster.run(20_000);
        cluster.members.forEach(cluster::cutOff);
        cluster.members.forEach(Member::restart);
        cluster.connect(cluster.members);
        leader = cluster.awaitAllFollow();
        assertTrue(leader.ask(BACKLOG).startsWith("-OOM"));

        write(1, "DEL backlog");
        write(1, BACKLOG);
    }

    @Test
    void deletionInATransactionIsAnsweredOnTheReserve() {
        start("auto", 512, 512, 512);
        write(1, BACKLOG);
        cluster.members.forEach(each -> each.disk.fill());

        find("QUEUED (\\*1 :1|-EXECABORT .*OOM)", leader.ask("MULTI", "DEL backlog", "EXEC"));
    }

    /** A negative amount of free space is taken from the reserve. */
    @ParameterizedTest
    @ValueSource(longs = {1000, -1, -FakeDisk.RESERVE_BYTES / 2 - 1})
    @Tag("slow")
    void leaderWithoutRoomForCopiesHandsOverToAMemberThatCanClean(final long freeBytes) {
        start("auto", 512, 512, 512);
        write(30, "XADD kept" + MESSAGE);
        untilRefused(i -> BACKLOG + "v".repeat(1500));
        final Member full = leader;
        full.disk.fill();
        full.disk.otherBytes -= freeBytes + 1;

        write(1, "DEL backlog");
        cluster.run(2 * RECLAIM_MS);
        leader = cluster.leader(cluster.except(full));
        find("(transfers the leadership)", full.environment.notices());
        write(50, BACKLOG);
        assertAllServe("XRANGE kept - +");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writeWaitsForADeletionThatThePreviousLeaderTook(final boolean crashes) {
        start("auto", 512, 512, 512);
        write(100, BACKLOG + "v".repeat(1500));
        cluster.members.forEach(each -> each.disk.fill());
        cluster.run(2 * RECLAIM_MS);
        final Member previous = leader;

        write(1, "DEL backlog");
        if (crashes) {
            cluster.kill(previous);
        } else {
            write(1, "TRANSFER 2");
        }
        leader = cluster.leader(cluster.except(previous));

        write(1, BACKLOG);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TRIM 3", "COMPACTION auto"})
    void commandThatWaitsForANewLeadersFirstCommitRunsOnTheReserve(final String command) {
        start("off", 512, 512, 512);
        write(5, BACKLOG);
        cluster.members.forEach(each -> each.disk.fill());
        cluster.delayFrames(5);
        leader.client.send("TRANSFER 2");
        leader = cluster.leader(cluster.except(leader));

        write(1, command);
    }

    @ParameterizedTest
    @CsvSource({"TRIM 3, :3", "COMPACTION auto, \\+OK", "DEL backlog, :1", "XADD backlog * f v, -OOM", "APPEND v, -OOM"
    })
    void writeThatWaitsForATransferIsAnsweredIfTheDisksFillMeanwhile(final String write, final String reply) {
        start("off", 512, 512, 512);
        write(5, BACKLOG);
        cluster.members.get(1).isStalled = true;
        leader.connect().send("TRANSFER 2");
        cluster.await(
                "the transfer",
                () -> !leader.replica.sessions().node().ports().consensus().acceptsAppends());
        leader.client.send(write);
        cluster.run(10);
        cluster.members.forEach(each -> each.disk.fill());

        cluster.run(2 * RECLAIM_MS);

        find("^(" + reply + ")", leader.client.replies());
    }

    @Test
    void writersAreRegisteredAndSettledOnTheReserveUntilItIsLow() {
        start("off", 512, 512, 512);
        write(1, BACKLOG);
        cluster.members.forEach(each -> each.disk.fill());

        final String writer = find("(\\d+)", leader.register());
        assertEquals(":0", leader.ask("OUTCOME " + writer + " 1"));
        assertEquals("+OK", leader.ask("WRITEREND " + writer));

        exhaust(leader);
        final long lastIndex = leader.log.lastIndex();
        leader.connect().send("WRITER");
        cluster.run(100);
        assertEquals(lastIndex, leader.log.lastIndex());
        write(1, "DEL backlog");
    }

    /** Other programs take a member's disk, and so much of its reserve that it refuses messages. */
    private static void exhaust(final Member member) {
        member.disk.fill();
        member.disk.otherBytes += FakeDisk.RESERVE_BYTES / 2;
    }

    @Test
    void writeThatWaitsForAFullFollowerIsEnded() {
        start("off", 2048, 2048, 2048);
        write(1, BACKLOG);
        cluster.cutOff(cluster.members.get(2));
        exhaust(cluster.members.get(1));

        leader.client.send(BACKLOG);
        cluster.run(9 * ScriptedCluster.ELECTION_TIMEOUT_MS);
        assertFalse(leader.client.session.isFinished());
        cluster.run(3 * ScriptedCluster.ELECTION_TIMEOUT_MS);

        assertTrue(leader.client.session.isFinished());
        assertTrue(leader.replica.isLeader());
    }

    @Test
    void writeThatWaitsForSpaceIsNotAppendedWhenTheMajorityIsLost() {
        start("off", 2048, 2048, 2048);
        write(1, BACKLOG);
        cluster.except(leader).forEach(each -> each.disk.otherBytes = each.disk.freeBytes() - FakeDisk.RESERVE_BYTES);
        cluster.run(ScriptedCluster.ELECTION_TIMEOUT_MS);
        final long last = leader.log.lastIndex();
        leader.client.send(BACKLOG);
        cluster.run(10);

        cluster.cutOff(leader);
        leader.environment.disconnected().addAll(Set.of(2, 3));
        cluster.run(3 * ScriptedCluster.ELECTION_TIMEOUT_MS);

        assertEquals(last, leader.log.lastIndex());
    }

    @ParameterizedTest
    @CsvSource({"4,true", "12,false"})
    void followerOnItsReserveStoresATransactionOnlyIfEnoughIsLeft(final int messages, final boolean isStored) {
        start("off", 2048, 2048, 2048);
        write(1, BACKLOG);
        final Member full = cluster.members.get(2);
        full.disk.fill();
        full.disk.otherBytes += FakeDisk.RESERVE_BYTES / 4;
        final long before = full.log.lastIndex();

        find(
                "(\\*" + messages + ") ",
                leader.ask(("MULTI\n" + (BACKLOG + "\n").repeat(messages) + "EXEC").split("\n")));
        cluster.run(RECLAIM_MS);
        assertEquals(isStored, full.log.lastIndex() > before);
        assertEquals(!isStored, full.environment.notices().toString().contains("disk is full"));

        full.disk.otherBytes = 0;
        assertAllServe("XLEN backlog");
    }

    @Test
    void fullFollowerStoresADeletionButKeepsTheRestOfItsReserve() {
        start("off", 2048, 2048, 2048);
        write(1, BACKLOG);
        final Member full = cluster.members.get(2);
        exhaust(full);
        cluster.cutOff(cluster.members.get(1));
        write(1, "DEL backlog");
        cluster.heal();

        for (int i = 0; i < 100; i++) {
            write(1, "XGROUP CREATE jobs g" + i + " 0 MKSTREAM");
        }

        assertTrue(full.log.lastIndex() < leader.log.lastIndex());
        assertTrue(full.disk.size - full.disk.otherBytes - full.log.bytes() > -FakeDisk.RESERVE_BYTES * 7 / 10);
    }

    @Test
    void registrationOnALowReserveIsEndedAndAWritersAppendIsRefused() {
        start("off", 512, 512, 512);
        write(1, BACKLOG);
        final String append = leader.register();
        cluster.members.forEach(each -> each.disk.fill());
        exhaust(leader);
        final ReplicaClient registration = leader.connect();
        registration.send("WRITER");
        leader.client.send(append + "1 x");

        cluster.run(40 * ScriptedCluster.ELECTION_TIMEOUT_MS);

        assertTrue(registration.session.isFinished());
        find("(the leader's disk is full)", leader.environment.notices());
        find("^(-OOM)", leader.client.replies());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void errorNamesTheMembersToRepairIfNoDeletionCanBeCommitted(final boolean isOtherDown) {
        start("off", 2048, 2048, 2048);
        write(1, BACKLOG);
        exhaust(cluster.members.get(1));
        write(1, BACKLOG);
        if (isOtherDown) {
            cluster.kill(cluster.members.get(2));
            leader.environment.disconnected().add(3);
        } else {
            cluster.members.get(2).disk.otherBytes = cluster.members.get(2).disk.freeBytes() - FakeDisk.RESERVE_BYTES;
        }
        cluster.run(RECLAIM_MS);

        final String error = untilRefused(i -> BACKLOG);

        assertEquals(isOtherDown, error.contains("free some space on member 2, or bring member 3 back"), error);
        assertEquals(!isOtherDown, error.contains("XTRIM"), error);
    }

    @ParameterizedTest
    @CsvSource({"2048,512,540,3", "2048,540,512,2", "512,2048,2048,1"})
    @Tag("slow")
    void messagesNeedRoomOnTheLeaderAndOnAMajority(
            final int first, final int second, final int third, final String limiting) {
        start("off", first, second, third);
        // With such small files, the rows and nodes of the moves take a tenth of what is copied. The capped stream
        // frees that.
        assertEquals(
                limiting,
                find(
                        "member (\\d) has \\d+ bytes free, and needs \\d+",
                        untilRefused(i -> i % 10 == 0 ? CAPPED : BACKLOG)));

        // The copies for a TRIM must fit the followers' disks, too.
        cluster.members.forEach(each -> each.afterFrame = () -> assertFalse(each.disk.isUsingReserve()));
        final long last = leader.log.lastIndex();
        write(1, "TRIM " + (last + 1));
        cluster.run(30_000);
        assertTrue(leader.log.baseIndex() > last / 2);
        assertAllServe("XRANGE backlog - +");
    }

    @ParameterizedTest
    @CsvSource({"32,32,32768 of member [23]", "64,48,65536 of member 2"})
    void tableGrowsOnlyAsFarAsAMajorityAllows(final int secondKib, final int thirdKib, final String limit) {
        cluster.members.get(1).limits = TableLimits.DEFAULT.withTableBytes(1024L * secondKib);
        cluster.members.get(2).limits = TableLimits.DEFAULT.withTableBytes(1024L * thirdKib);
        start("off", 4096, 4096, 4096);

        find("table-bytes=(" + limit + ")", untilRefused(i -> "XADD s" + i + " * f v"));
        assertAllServe("DBSIZE");
        write(1, "FLUSHALL");
        write(1, BACKLOG);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void oneFullFollowerDoesNotStopWritesAndCatchesUpLater(final boolean getsLargerDisk) {
        start("auto", 2048, 2048, 512);
        final Member full = cluster.members.get(2);
        write(1, "XADD quiet 1 f v");
        write(300, BACKLOG + "v".repeat(1500));
        cluster.run(30_000);
        assertTrue(full.log.lastIndex() < leader.log.lastIndex());
        find("(WARN this member's disk is full)", full.environment.notices());
        final int[] frames = {0};
        full.afterFrame = () -> frames[0]++;
        cluster.run(1000);
        assertTrue(frames[0] < 100, frames[0] + " frames per second");

        if (getsLargerDisk) {
            full.disk.size = leader.disk.size;
        } else {
            write(1, "DEL backlog");
        }
        assertAllServe("XRANGE quiet - +");
        write(50, CAPPED);
        assertAllServe("XRANGE capped - +");
        assertFalse(full.disk.isUsingReserve());
    }

    @Test
    @Tag("slow")
    void smallTrimsCannotFillTheDisk() {
        start("off", 20_000, 20_000, 20_000);
        for (int i = 0; i < 100; i++) {
            leader.ask(Collections.nCopies(50, "XADD small * f v").toArray(String[]::new));
        }
        for (final Member member : cluster.members) {
            member.disk.otherBytes = member.disk.freeBytes() - (2 << 20);
        }
        cluster.run(RECLAIM_MS);
        assertTrue(untilRefused(i -> "XTRIM small MAXLEN " + (4999 - i)).endsWith("must remove half of a stream"));
        write(1, "XTRIM small MAXLEN 1");
    }

    @Test
    @Tag("slow")
    void largeDiskThatIsLowGetsNoExtraCheckpoints() {
        final int diskKib = 100 << 20;
        start("off", diskKib, diskKib, diskKib);
        for (int i = 0; i < 600; i++) {
            leader.ask("XADD " + "s".repeat(200) + i + " * f v");
        }
        final int usual = checkpointsUnderLoad();
        cluster.members.forEach(each -> each.disk.otherBytes = each.disk.size / 5 * 4);
        final int whenLow = checkpointsUnderLoad();
        find("(is running low)", leader.environment.notices());
        assertTrue(usual > 1 && whenLow <= usual + 1, whenLow + " checkpoints instead of " + usual);
    }

    private int checkpointsUnderLoad() {
        cluster.run(RECLAIM_MS);
        final Set<Long> starts = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            leader.ask(Collections.nCopies(50, CAPPED).toArray(String[]::new));
            cluster.run(5);
            starts.add(leader.log.checkpointStart());
        }
        return starts.size();
    }

    @ParameterizedTest
    @CsvSource({
        "XLEN backlog, -NOLEADER this node could not catch up",
        "XREAD STREAMS backlog 0, -NOLEADER this node could not catch up",
        "XADD backlog * f v, -UNCERTAIN this node has not kept up",
        "LAST FRESH, -NOTLEADER 1"
    })
    void fullFollowerGivesTheDocumentedErrorWithItsTrueCause(final String request, final String error) {
        start("off", 2048, 2048, 2048);
        cluster.forwarding();
        final Member full = cluster.members.get(2);
        assertTrue(full.ask(BACKLOG).startsWith("$"));
        exhaust(full);
        write(1, BACKLOG);

        find("^(" + error + ")", full.ask(request));
    }
}
