package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Current workers and those of a release share a queue while its cluster is upgraded from that release. The upgrade from 0.9 also has
 * a {@link FailingLoad}.
 */
@Tag("slow")
@ParameterizedClass
@EnumSource(Release.class)
final class WorkersDuringUpgradeIT extends VersionScenarios {
    @Parameter
    Release release;

    private final List<Driver> apps = new ArrayList<>();
    private Optional<FailingLoad> load = Optional.empty();
    private int sent;

    @Override
    ProcessCluster cluster() {
        return nodesOf(release);
    }

    @AfterEach
    void stopLoad() {
        load.ifPresent(FailingLoad::stopSending);
    }

    @Test
    void everyJobRunsOnceWhicheverVersionLeads() {
        // The libraries first meet a current leader, and must not conclude that later leaders are current too.
        upgrade(1);
        cluster().lead(1);
        for (final Language language : Language.selected()) {
            apps.add(connect(language, Installation.CURRENT));
            apps.add(connect(language, Installation.released(release)));
        }
        for (final Driver app : apps) {
            app.call("declare", queue, "timeout=" + HOUR);
            app.call("declare", other);
            app.call("start", queue, "concurrency=1");
        }
        if (release == Release.V0_9) {
            load = Optional.of(new FailingLoad(this));
        }

        holdJobsThrough(() -> cluster().lead(2));
        holdJobsThrough(() -> upgrade(2));
        holdJobsThrough(() -> upgrade(3));
        load.ifPresent(FailingLoad::assertNothingNewIsStored);
        holdJobsThrough(() -> redis("LEVEL", Level.NEWEST));
        load.ifPresent(FailingLoad::assertHistoryBegins);
        holdJobsThrough(() -> cluster().kill(cluster().awaitLeader()));
        load.ifPresent(FailingLoad::finish);

        final List<String> jobs = numbers(sent).stream().sorted().toList();
        assertEquals(
                jobs,
                apps.stream()
                        .flatMap(app -> app.lines("start").stream())
                        .sorted()
                        .toList());
        assertEquals(jobs, values(other, "n").stream().sorted().toList());
        assertEquals(0L, redis("XLEN", dead));
        apps.forEach(app -> assertEquals(0, app.exit()));
    }

    private void upgrade(final int id) {
        assertEquals(0, cluster().terminate(id));
        cluster().giveVersion(id, Version.TODAY);
        cluster().start(id);
        cluster().awaitAllCount();
    }

    /** Each program sends a job and starts one before the change, and finishes that with a follow-up job after it. */
    private void holdJobsThrough(final Runnable change) {
        for (final Driver app : apps) {
            app.call("sendIn", queue, 1, "do=wait n=" + sent);
            sent++;
        }
        final int round = sent / apps.size();
        apps.forEach(app -> app.await("start", round));
        change.run();
        for (final Driver app : apps) {
            final String job = app.lines("start").get(round - 1);
            app.tell(job, "follow:" + other);
        }
        awaitPending();
    }
}
