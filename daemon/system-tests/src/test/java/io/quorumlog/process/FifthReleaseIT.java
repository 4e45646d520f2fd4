package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Version 0.5 shares a cluster with this one until {@code LEVEL 8}, and its packs, work queues, users and backups keep their
 * meaning. {@code write_queues} in {@code scripts/old-version} shows what the archives hold.
 */
@Tag("slow")
final class FifthReleaseIT extends ReleaseFixture {
    private static final long YEAR_2100_MS = 4_102_444_800_000L;
    private static final int SCATTERED_STREAMS = 20;
    private static final int SCATTERED_MESSAGES = 20;

    /** For a user with {@code read=prices add=invoices:* consume=orders manage=own?}. */
    private static final List<String> ALLOWED = List.of(
            "XLEN prices",
            "XADD invoices:eu * f v",
            "XLEN orders",
            "XREADGROUP GROUP ledger ann STREAMS orders >",
            "XACK orders ledger 1",
            "XGROUP CREATECONSUMER orders ledger bob",
            "XADD own1 MAXLEN 5 * f v",
            "XCFGSET own1 SCHEDULE at invoices:eu",
            "DEL own1");

    private static final List<String> REFUSED = List.of(
            "XADD prices * f v",
            "XGROUP CREATE prices g 0 MKSTREAM",
            "XLEN invoices:eu",
            "XADD invoices * f v",
            "XADD invoices:eu MAXLEN 5 * f v",
            "XADD orders * f v",
            "XTRIM orders MAXLEN 0",
            "XGROUP POLICY orders ledger REDELIVER 1000",
            "XGROUP DESTROY orders ledger",
            "XCFGSET own1 SCHEDULE at prices",
            "DEL own12",
            "XLEN secret",
            "APPEND entry",
            "FLUSHALL");

    @RegisterExtension
    final ProcessCluster target = new ProcessCluster(1);

    FifthReleaseIT() {
        super("46b5767", Level.VERSION_0_5);
    }

    /** Each leader continues the ordered group and the schedule of the one before it, whichever version that was. */
    @Test
    void rollingUpgradeKeepsStreamsAndQueues() throws IOException {
        startReleased();
        cluster.lead(2);
        createQueues(cluster, "ada", "ada", "ada", "ada", "ada");
        assertEquals(List.of("1-0"), read(cluster, 1, "orders"));
        scheduleSoon(1);

        restart(1, Version.TODAY);
        cluster.lead(1);
        finishJob(2, 1);
        scheduleSoon(2);
        restart(2, Version.TODAY);
        restart(3, Version.TODAY);
        assertLevelWaitsForCommand();
        finishJob(3, 2);
        scheduleSoon(3);

        downgrade(1);
        cluster.lead(2);
        cluster.awaitAllFollow();
        assertHolds(call(cluster, 2, "LEVEL " + Level.VERSION_0_6), "member 1 supports only level 7");
        cluster.lead(1);
        finishJob(2, 3);
        scheduleSoon(4);

        restart(1, Version.TODAY);
        assertLevelWaitsForCommand();
        assertNextLevelEndsDowngrades(3);
        finishJob(3, 4);
        for (final int id : ALL) {
            assertEquals(List.of("1-0", "2-0", "3-0", "4-0", "5-0"), ids(call(cluster, id, "XRANGE orders - +")));
            assertEquals(List.of("1", "2", "3", "4"), jobs(cluster, id, "orders:due"));
            assertEquals(List.of("distant"), jobs(cluster, id, "orders:later"));
        }
    }

    private void scheduleSoon(final int job) {
        run(2, "XADD orders:later * at " + (System.currentTimeMillis() + 1000) + " job " + job);
    }

    /** The key's next message is delivered only after this one is acknowledged, and the job's scheduled message moves. */
    private void finishJob(final int id, final int job) {
        assertEquals(List.of(), read(cluster, id, "orders"));
        assertEquals(1L, call(cluster, id, "XACK orders ledger " + job));
        assertEquals(List.of((job + 1) + "-0"), read(cluster, id, "orders"));
        untilTrue(
                "scheduled message " + job + " to move",
                () -> jobs(cluster, id, "orders:due").size() >= job);
    }

    @Test
    void packsAndQueuesOfTheReleaseAreContinued() throws IOException {
        Version.unpack(released.archive("queues"), other.directory());
        other.startAll();
        assertArchivedDataContinues(other);

        assertEquals(Level.VERSION_0_5, other.figure(1, "level"));
        run(other, 1, "LEVEL " + Level.VERSION_0_6);
        other.killAll();
        other.startAll();
        assertPacksAndMovedMessages(other);

        // The release's chain now continues across the new level.
        final String backup = unpackBackup();
        ToolRun.client(other, "", "backup", backup).expect(0, "000001-");
        restore(target, backup).expect(0, "");
        target.startAll();
        assertPacksAndMovedMessages(target);
    }

    @Test
    void backupOfTheReleaseRestoresWhole() throws IOException {
        restore(target, unpackBackup()).expect(0, "with 420 messages");
        target.startAll();
        assertArchivedDataContinues(target);
    }

    private String unpackBackup() throws IOException {
        Version.unpack(released.archive("queues-backup"), target.directory());
        return target.directory().resolve("backup").toString();
    }

    /** Only a checkpoint holds the early state of {@code orders}, while that of {@code returns} is replayed from the log. */
    private static void assertArchivedDataContinues(final ProcessCluster nodes) {
        assertPacksAndMovedMessages(nodes);
        for (final String stream : List.of("orders", "returns")) {
            // Ada has the messages 1, 2, 4 and 6, and Bob has 3 and 5. The first of each is in flight.
            assertEquals(List.of(), read(nodes, 1, stream));
            assertEquals(List.of("2-0"), acknowledgeAndRead(nodes, stream, 1));
            assertEquals(List.of("5-0"), acknowledgeAndRead(nodes, stream, 3));
            assertEquals(List.of("4-0"), acknowledgeAndRead(nodes, stream, 2));
            assertEquals(List.of(), acknowledgeAndRead(nodes, stream, 5));
            assertEquals(List.of("6-0"), acknowledgeAndRead(nodes, stream, 4));
        }
    }

    private static void assertPacksAndMovedMessages(final ProcessCluster nodes) {
        IntStream.rangeClosed(1, SCATTERED_STREAMS)
                .forEach(stream -> assertEquals(
                        IntStream.rangeClosed(1, SCATTERED_MESSAGES)
                                .mapToObj(ms -> List.of(ms + "-0", List.of("f", stream + "." + ms)))
                                .toList(),
                        call(nodes, 1, "XRANGE scattered:" + stream + " - +")));
        for (final String stream : List.of("orders", "returns")) {
            untilTrue(
                    "the messages that became due after the release was killed to move",
                    () -> jobs(nodes, 1, stream + ":later").equals(List.of("distant")));
            assertEquals(List.of("moved", "first", "second"), jobs(nodes, 1, stream + ":due"));
        }
    }

    @Test
    void usersFileOfTheReleaseGivesTheSameRights() throws IOException {
        final String command = "user billing streams read=prices add=invoices:* consume=orders manage=own?";
        final ToolRun made = releasedCli(other, command.split(" ", -1));
        made.expect(0, "Password: ");
        final List<String> lines = made.output().lines().toList();
        final String password = lines.get(0).substring("Password: ".length());
        other.setting("users", Files.write(other.directory().resolve("users"), lines.subList(2, 3)))
                .setting("anonymous", "any");

        other.giveVersion(1, released);
        other.startAll();
        other.awaitLevel(Level.VERSION_0_5);
        createQueues(other, "ada");
        assertRights(password);

        assertEquals(0, other.terminate(1));
        other.giveVersion(1, Version.TODAY);
        other.startAll();
        assertRights(password);
        run(other, 1, "LEVEL " + Level.VERSION_0_6);
        assertRights(password);
    }

    private void assertRights(final String password) {
        try (RespClient client = other.client(1)) {
            assertEquals("OK", client.call("AUTH", "billing", password));
            final List<String> refused = new ArrayList<>();
            for (final List<String> requests : List.of(ALLOWED, REFUSED)) {
                for (final String request : requests) {
                    if (client.call((Object[]) request.split(" ", -1)) instanceof RespClient.Failure failure) {
                        assertTrue(failure.message().startsWith("NOPERM"), () -> request + ": " + failure);
                        refused.add(request);
                    }
                }
            }
            assertEquals(REFUSED, refused);
            assertEquals(List.of("orders"), client.call("KEYS", "*"));
        }
    }

    /** After {@code LEVEL 8}, an import is the only way to take the data back to a cluster of the release. */
    @Test
    void cliOfTheReleaseImportsQueuesFromANewCluster() throws IOException {
        other.startAll();
        other.awaitLevel(Level.NEWEST);
        createQueues(other, "ada", "ada", "bob", "ada");
        assertEquals(List.of("1-0", "3-0"), read(other, 1, "orders"));
        // An import refuses a source on which scheduled messages can move.
        assertEquals(0, other.terminate(1));
        other.setting("read-only", true).startAll();

        target.giveVersion(1, released);
        target.startAll();
        target.awaitLevel(Level.VERSION_0_5);
        final String state = target.directory().resolve("state").toString();
        releasedCli(target, "import", "redis://" + other.clientAddress(1), "--state", state, "--finish")
                .expect(0, "finished");

        assertEquals(List.of("distant"), jobs(target, 1, "orders:later"));
        assertHolds(call(target, 1, "XINFO CONFIG orders"), "trimacked, 100");
        run(target, 1, "XADD orders:later * at 0 job now");
        untilTrue(
                "the imported schedule to work",
                () -> jobs(target, 1, "orders:due").equals(List.of("now")));
        // The group's first read puts the imported pending messages in order.
        assertEquals(List.of(), read(target, 1, "orders"));
        assertHolds(call(target, 1, "XINFO WAITING orders ledger"), "pending, 4, maxpending, 50, waiting, 2");
        assertEquals(List.of("2-0"), acknowledgeAndRead(target, "orders", 1));
        assertEquals(List.of("4-0"), acknowledgeAndRead(target, "orders", 2));
    }

    /** Creates an ordered group with one message for each account given, and a schedule with a message that is not due. */
    private static void createQueues(final ProcessCluster nodes, final String... accounts) {
        run(
                nodes,
                1,
                "XGROUP CREATE orders ledger 0 MKSTREAM",
                "XGROUP POLICY orders ledger REDELIVER 600000 MAXPENDING 50 ORDERBY account",
                "XCFGSET orders TRIMACKED 100",
                "XCFGSET orders:later SCHEDULE at orders:due",
                "XADD orders:later * at " + YEAR_2100_MS + " job distant");
        for (int i = 0; i < accounts.length; i++) {
            run(nodes, 1, "XADD orders " + (i + 1) + " account " + accounts[i]);
        }
    }

    private static List<Object> acknowledgeAndRead(final ProcessCluster nodes, final String stream, final int message) {
        assertEquals(1L, call(nodes, 1, "XACK " + stream + " ledger " + message));
        return read(nodes, 1, stream);
    }

    /** Returns the values of the field {@code job}, which follows {@code at}. */
    private static List<Object> jobs(final ProcessCluster nodes, final int id, final String stream) {
        return list(call(nodes, id, "XRANGE " + stream + " - +")).stream()
                .map(message -> element(element(message, 1), 3))
                .toList();
    }
}
