package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import io.quorumlog.processes.NodeProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The one supported rolling upgrade, from the previous release. Until {@code level} raises the cluster, today's nodes may store and
 * send only what that release reads with the same meaning.
 */
@NullMarked
@Tag("slow")
@Tag("core")
final class RollingUpgradeIT extends UpgradeScenarios {
    private static final String RAISE = "level " + Level.NEWEST;

    private final List<UpgradeLoad> loads = new ArrayList<>();

    @Test
    void oldProgramsKeepWorkingThroughAnUpgradeAReturnAndTheRaise() {
        // Later, the installation would compete with the load.
        Language.selected().forEach(Installation.PREVIOUS::directory);
        cluster.startAll();
        cluster.awaitLevel(Level.OLDEST);
        loads.add(new RunningMachines(this));
        Language.selected().forEach(language -> loads.add(new RunningJobs(this, language)));
        awaitProgress("the previous release");
        assertRaiseIsRefused();

        replaceNodes(Version.TODAY);
        assertTodaysCliWorks();
        replaceNodes(Version.previous());
        replaceNodes(Version.TODAY);

        cli(Version.TODAY, RAISE);
        cluster.awaitLevel(Level.NEWEST);
        awaitProgress("the raise");
        final int leader = cluster.awaitLeader();
        cluster.kill(leader);
        awaitProgress("a failover after the raise");
        assertPreviousReleaseRefusesDirectoryOf(leader);

        loads.forEach(UpgradeLoad::finish);
        cluster.awaitEqualLogs();
        assertLevel(Level.NEWEST);
    }

    /** Each version leads followers of the other, and the last node is replaced while it leads. */
    private void replaceNodes(final Version version) {
        cluster.lead(3);
        replace(1, version);
        cluster.lead(1);
        awaitProgress("the first leader of " + version);
        replace(2, version);
        cluster.lead(3);
        replace(3, version);
    }

    private void replace(final int id, final Version version) {
        restart(id, version);
        NODES.forEach(this::awaitReady);
        awaitProgress("the start of " + version + " on node " + id);
        assertLevel(Level.OLDEST);
    }

    private void awaitProgress(final String phase) {
        System.out.println("Waiting for progress after " + phase);
        loads.stream().map(UpgradeLoad::expectProgress).toList().forEach(Runnable::run);
    }

    private void assertRaiseIsRefused() {
        assertNotEquals(0, startCli(Version.TODAY, Map.of(), RAISE).exit());
    }

    /** The CLI is upgraded before the raise. */
    private void assertTodaysCliWorks() {
        assertFinds(
                Level.OLDEST + "\\D+" + Level.NEWEST,
                cli(Version.TODAY, "level").output());
        cli(Version.TODAY, "queue create by-cli");
        final Language language = Language.selected().get(0);
        assertFinds(language.toString(), cli(Version.TODAY, "queue list").output());
        assertFinds(
                "failing0",
                cli(Version.TODAY, "queue jobs " + language + " --state dead").output());
        cli(Version.TODAY, "backup " + cluster.directory().resolve("backup"));
    }

    /** The refusal must not harm the directory. */
    private void assertPreviousReleaseRefusesDirectoryOf(final int id) {
        cluster.giveVersion(id, Version.previous());
        final NodeProcess old = cluster.start(id);
        assertEquals(1, old.awaitExit());
        assertFinds(Level.NEWEST + ": it was written by a newer version", old.outputTail(1));

        cluster.giveVersion(id, Version.TODAY);
        cluster.start(id);
        awaitReady(id);
    }

    @Test
    void aClusterAtALowerLevelNeedsTheCommandThatANewFollowerNames() {
        startAtTooLowLevel();
        redis("XADD orders 1 n before");
        for (final int id : List.of(1, 2)) {
            restartWithoutLimit(id, Version.previous());
            awaitReady(id);
        }
        cluster.lead(1);
        restartWithoutLimit(3, Version.TODAY);
        final String step = "level " + Level.OLDEST;
        awaitReadiness(3, "^503 .*'" + step + "'");
        assertFinds("'" + step + "'", call(3, "LAST FRESH"));
        assertFinds("NOTLEADER", call(3, "XADD orders 2 n refused"));
        assertLevel(TOO_LOW);

        cli(Version.previous(), step);
        awaitReady(3);
        assertEquals("2-0", call(3, "XADD orders 2 n after"));
        assertEquals(List.of("before", "after"), values("orders", "n"));
        assertEquals(1, cluster.awaitLeader());
    }

    private Object call(final int id, final String command) {
        try (RespClient client = cluster.client(id)) {
            return client.call((Object[]) command.split(" ", -1));
        }
    }
}
