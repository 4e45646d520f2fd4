package io.quorumlog.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.Retained;
import io.quorumlog.replica.FakeDisk;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A log without streams fills its disks. */
final class PlainFullDiskTest {
    private static final String APPEND = "APPEND " + "v".repeat(2000);
    /** Longer than a write waits for space. */
    private static final int WAIT_MS = 4000;

    private final ScriptedCluster cluster = new ScriptedCluster(3);
    private final Member leader = cluster.members.get(0);

    private void append(final int count) {
        for (int i = 0; i < count; i++) {
            find("^(:\\d+)$", leader.ask(APPEND));
        }
    }

    private String appendUntilRefused() {
        for (int i = 0; i < 1000; i++) {
            final String reply = leader.ask(APPEND);
            if (reply.startsWith("-")) {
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

    @ParameterizedTest
    @CsvSource({"512,512,512,[123]", "2048,512,540,3"})
    void appendsAreRefusedUntilTheAdvisedTrim(final int first, final int second, final int third, final String full) {
        cluster.restartWithDisks(Retained.ALL, first, second, third);

        final String error = appendUntilRefused();

        find("^-OOM .* member (" + full + ") has .*retain-bytes or retain-ms", error);
        cluster.run(15_000);
        for (final Member each : cluster.members) {
            assertFalse(each.disk.isUsingReserve());
            find("(vvv)", each.ask("READ 0 COUNT 1"));
        }
        final long end = Long.parseLong(find("send TRIM (\\d+) to .* deletes the plain entries", error));
        assertTrue(end < leader.log.lastIndex() / 5, "it keeps most entries: " + error);
        assertEquals(":" + end, leader.ask("TRIM " + end));
        append(5);
    }

    @Test
    void noTrimIsAdvisedThatWouldFreeTooLittle() {
        cluster.restartWithDisks(Retained.ALL, 2048, 2048, 2048);
        append(40);
        cluster.members.forEach(each -> each.disk.fill());

        final String error = appendUntilRefused();

        find("^(-OOM).*free some space", error);
        assertFalse(error.contains("TRIM"), error);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusedNumberOfAWriterIsNotOvertaken(final boolean isInTransaction) {
        cluster.restartWithDisks(Retained.ALL, 512, 512, 512);
        final String append = leader.register();
        cluster.members.forEach(each -> each.disk.fill());
        cluster.run(100);
        final String[] first =
                isInTransaction ? new String[] {"MULTI", append + "1 a", "EXEC"} : new String[] {append + "1 a"};

        leader.client.send(first);
        cluster.run(WAIT_MS / 2);
        assertFalse(leader.client.replies().contains("-OOM"), "space may soon be free");
        cluster.run(WAIT_MS / 2);
        find("(-OOM)", leader.client.replies());
        find("^(-OOM)", leader.ask(append + "2 b"));

        cluster.members.forEach(each -> each.disk.otherBytes = 0);
        cluster.run(100);
        find("^-NOLEADER .* from number (1)$", leader.ask(append + "3 c"));
        find("(:\\d+)$", leader.ask(first));
        find("^(:\\d+ :\\d+)$", leader.ask(append + "2 b", append + "3 c"));
    }

    @Test
    void repeatOnAFullDiskGetsItsIndex() {
        cluster.restartWithDisks(Retained.ALL, 512, 512, 512);
        final String append = leader.register() + "1 a";
        final String index = leader.ask(append);

        find("^(-OOM)", appendUntilRefused());

        assertEquals(index, leader.ask(append));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaderThatAloneLacksRoomGivesWayBeforeAnAppendFails(final boolean isFilledByOthers) {
        cluster.restartWithDisks(Retained.ALL, 512, 2048, 2048);
        if (isFilledByOthers) {
            leader.disk.fill();
        }

        find("^(-NOTLEADER|-NOLEADER)", appendUntilRefused());

        final Member successor = cluster.leader(cluster.except(leader));
        find("^(:\\d+)$", successor.ask(APPEND));
        cluster.run(15_000);
        assertTrue(successor.replica.isLeader());
        find("(vvv)", leader.ask("READ 0 COUNT 1"));
    }

    @Test
    void followerWithoutSpaceWarnsAndCatchesUpLater() {
        cluster.restartWithDisks(Retained.ALL, 2048, 2048, 2048);
        final Member full = cluster.members.get(2);
        full.disk.fill();
        full.disk.otherBytes += FakeDisk.RESERVE_BYTES / 2;
        append(1);
        cluster.run(11_000);
        find("(WARN this member's disk is full)", full.environment.notices());
        assertNotEquals(leader.log.lastIndex(), full.log.lastIndex());

        full.disk.otherBytes = 0;

        assertEquals(1, cluster.awaitEqualLogs().size());
    }

    /** Appends stop at about 450 KiB. */
    @ParameterizedTest
    @CsvSource({"480,512", "480,2048", "4096,512"})
    void retainBytesTrimsWhenAppendsStopBelowItsLimit(final int limitKib, final int leaderKib) {
        cluster.restartWithDisks(new Retained(1024L * limitKib, 0, 0), leaderKib, 512, 512);

        append(300);

        assertTrue(leader.log.firstIndex() > 1);
        assertTrue(leader.log.bytes() > 400 << 10, leader.log.bytes() + " bytes are left");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 4096})
    void retainBytesDeletesNothingWithinItsLimitForOtherPrograms(final int limitKib) {
        cluster.restartWithDisks(new Retained(1024L * limitKib, 0, 0), 512, 512, 512);
        append(150);
        cluster.members.forEach(each -> each.disk.fill());

        find("^(-OOM)", appendUntilRefused());

        assertEquals(1, leader.log.firstIndex());
    }

    @Test
    void retainFreeBytesThatCannotBeMetTrimsWhenAppendsStop() {
        cluster.restartWithDisks(new Retained(0, 0, 500 << 10), 512, 512, 512);
        cluster.members.forEach(each -> each.disk.otherBytes = 200 << 10);

        append(200);

        assertTrue(leader.log.firstIndex() > 1);
    }
}
