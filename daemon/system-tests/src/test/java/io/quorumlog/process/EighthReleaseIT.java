package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Release 0.8 beside this version. */
@Tag("slow")
final class EighthReleaseIT extends SkippedRunsReleaseFixture {
    EighthReleaseIT() {
        super("63dd37b", Level.VERSION_0_8);
    }

    @Test
    void rollingUpgradeKeepsKeysRulesRatesAndPolicies() throws IOException {
        upgradeAndDowngradeInRounds();
    }

    @Test
    void cliOfTheReleaseBacksUpAndPurgesTrackedJobs() throws IOException {
        Version.unpack(released.archive("rules"), other.directory());
        other.startAll();
        releasedCli(other, "queue", "create", "mail", "--scheduled").expect(0, "");
        final String enable = "XCFGSET mail JOBS workers mail:scheduled mail:outcomes";
        assertHolds(call(other, 1, enable), "LEVEL " + Level.VERSION_0_9);
        run(other, 1, "LEVEL " + Level.VERSION_0_9, enable);
        final String submit = "XJOBADD mail welcome FIELDS f v";
        final Object serial = element(call(other, 1, submit), 1);

        final String backup = target.directory().resolve("backup").toString();
        releasedCli(other, "backup", backup).expect(0, "");
        restore(target, backup).expect(0, "");
        target.startAll();
        assertEquals(List.of(0L, serial), call(target, 1, submit));

        releasedCli(target, "queue", "list").expect(0, "mail\tworkers");
        releasedCli(target, "queue", "purge", "mail", "--yes").expect(0, "");
        assertHolds(call(target, 1, "XJOBGET mail key:welcome"), "state, unknown");
        assertEquals(1L, element(call(target, 1, submit), 0));
    }
}
