package io.quorumlog.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seeds that once found a bug. Most product changes alter their runs, so a new fix gets a scripted test or a seeded bug. */
@Tag("slow")
class RegressionSeedsTest {
    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '|', textBlock = """
            6 | operator-mistakes | a learner with a small disk is promoted, and causes a trim
            21033 | pipelines | a member ignores the batch parts of an earlier term, and never rejoins
            1798570388 | transactions,deferred-reads,backups,long-outages | a leader stays while its preallocation hangs
            1798574221312 | plain-entries,fast-failovers,streams,groups,pipelines,forwarding,finite-disks,deferred-reads,backups | a write waits for a full follower without end
            1798580372663 | writers,streams,membership-changes,backups,long-outages | newer writes use up the room, and an older one starves
            1798580972351 | plain-entries,writers,streams,groups,policies,transactions,pipelines,forwarding,finite-disks,deferred-reads,upgrades | changes of groups leave a full follower no room for a snapshot
            1798581556852 | plain-entries,streams,groups,policies,forwarding,membership-changes,backups,long-outages,gathering | MAXAGE goes by a clock that was set back since
            14 | fast-failovers,groups,policies,transactions,forwarding,finite-disks,membership-changes,gathering,queues | XNACK counts a change that it has not made
            1798595432312 | writers,streams,pipelines,deferred-reads,long-outages,gathering,queues | a read repeats the same step while it waits for the disk
            1798595432350 | fast-failovers,streams,groups,policies,transactions,forwarding,finite-disks,deferred-reads,membership-changes,long-outages,gathering,queues | a transaction looks for its own message in the log
            1798597660701 | backups,queues | a forced message is no breach of the order
            1798598859069 | writers,fast-failovers,groups,policies,backups,gathering | the last append has its own time after the cleaner has come to rest
            1798609230270 | plain-entries,fast-failovers,groups,policies,forwarding,deferred-reads,membership-changes,gathering | retain-ms trims more often than slow links can commit
            1798609231410 | plain-entries,writers,fast-failovers,streams,transactions,pipelines,forwarding,finite-disks,long-outages,gathering | one batch uses up a follower's reserve, so it has no room for a snapshot
            1798610861688 | writers,groups,policies,forwarding,deferred-reads,membership-changes,queues | a READ that needs many reads of a slow disk is not overdue
            1798611157579 | plain-entries,streams,deferred-reads | a repeated request for the read index discards the round that would confirm the first one
            1798612075904703 | transactions,gathering | gathering pauses only until a distant member has reported its disk
            1798612075905697 | plain-entries,writers,groups,policies,forwarding,gathering,queues | the cleaner copies without end while released files wait for a flush
            1798613039787 | groups,policies,transactions,pipelines,forwarding,deferred-reads,membership-changes,upgrades,long-outages,gathering,queues | a forwarded request waits without end for a leader whose table load hangs
            1798616234223 | writers,long-outages,queues | a frame for a lost disk reaches its successor before the greeting
            1798623941380 | writers,forwarding,deferred-reads,backups,long-outages,queues | a write waits without a limit while the majority needs a follower that catches up
            1798623941923 | groups | a simulated file ends at a damaged record, although that was repaired
            1798623942076 | plain-entries,writers,streams,transactions,pipelines,forwarding,deferred-reads,membership-changes,backups,gathering | the same, found by READ
            1798624467850009 | plain-entries,fast-failovers,streams | the timer of a healed cut ends a later one
            1798623942179 | plain-entries,finite-disks,gathering | plain entries fill the disks, so that it takes a second TRIM
            1798627409012 | fast-failovers,streams,groups,policies,transactions,pipelines,forwarding,membership-changes,backups,gathering,queues | writers use up the room, and an XREADGROUP starves
            1798627410469 | transactions,forwarding,backups,long-outages,gathering | a follower restarts on a hung disk, and detects the hang later
            1798631367130060 | plain-entries,pipelines,forwarding,finite-disks,membership-changes,backups,long-outages,gathering,queues | soon after a boot, writes do not wait for the first deletion to free space
            1798631660242106 | plain-entries,fast-failovers,groups,transactions,finite-disks,gathering | a leader that has lost its majority appends the writes that waited for space
            1798638672443 | writers,transactions,gathering | a paused leader exceeds the time limit of a transaction
            1798640552123 | writers,streams,groups,policies,pipelines,forwarding,finite-disks,upgrades,long-outages,gathering | a new leader with a full disk never ran a waiting LEVEL
            1798640550255 | transactions,forwarding,finite-disks,backups | the producer chooses a full follower three times in a row
            1798660282124 | plain-entries,writers,streams,groups,policies,transactions,pipelines,forwarding,deferred-reads,gathering,queues | a read waits for its confirmation, and then for a commit
            1798660282031846 | plain-entries,writers,fast-failovers,streams,groups,transactions,forwarding,deferred-reads,membership-changes,backups,gathering | a learner's disk stays short of space after the healing
            1798663036405 | plain-entries,forwarding,membership-changes,upgrades,long-outages | a request waits without end for a follower that was downgraded while the level was rising
            1798663033378972 | groups,pipelines,forwarding,deferred-reads,long-outages | a write waits for a follower that catches up, and then for a new leader
            1798663036026 | groups,policies,finite-disks,deferred-reads,membership-changes,gathering | two learners with small disks are no majority
            1798665795738 | plain-entries,writers,fast-failovers,groups,policies,transactions,forwarding,finite-disks,deferred-reads,upgrades,backups,gathering | the last majority needs a nearly full member, and so a TRIM
            1798625261349659 | plain-entries,streams,pipelines,finite-disks,backups,long-outages,gathering,queues | a leader stays without room for copies, although the others could clean
            533 | finite-disks,tracked-jobs | a restored member catches up into its reserve, beside a leader that cleans in its own
            109 | plain-entries,deferred-reads,long-outages | a request waits for a hung read without end
            """)
    void allInvariantsHoldInSeedsThatFoundBugs(final long seed, final String mix, final String bug) {
        assertTrue(SeedRange.run(seed, 1, unused -> Mix.parse(mix)).events() > 100, bug);
    }
}
