package io.quorumlog.node.notice;

import static io.quorumlog.store.ChangedLog.member;
import static io.quorumlog.store.ChangedLog.voters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.LogCapture;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.raft.Membership;
import io.quorumlog.store.ChangedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MembershipNoticesTest {
    private static final String THREE = "1=n1:5500:6500,2=n2:5500:6500,3=n3:5500:6500";

    private LogCapture logged;

    @BeforeEach
    void listen() {
        logged = LogCapture.begin();
    }

    @AfterEach
    void leave() {
        logged.close();
    }

    private static MembershipLogger logger(final boolean isJoining) {
        return new MembershipLogger(1, ClusterSpec.parse("cluster", THREE), isJoining);
    }

    private long count(final String text) {
        return logged.lines().stream().filter(line -> line.contains(text)).count();
    }

    @Test
    void foundersAndContactsAreNotLogged() {
        logger(false).onMembership(Membership.of(1, 2, 3));
        logger(true).onMembership(Membership.joining(1, 1, 2, 3));

        assertEquals(List.of(), logged.lines());
    }

    @Test
    void twoVotersAreReportedOnceEachTimeTheyBecomeTwo() {
        final MembershipLogger logger = logger(true);
        logger.onMembership(Membership.of(1, 2));
        logger.onMembership(Membership.of(voters(1, 2).with(member(3, true)), 5));
        logger.onMembership(Membership.of(voters(1, 2, 3), 6));
        assertEquals(1, count("tolerates no failure"));

        logger.onMembership(Membership.of(voters(1, 2), 7));

        assertEquals(2, count("tolerates no failure"));
    }

    @Test
    void currentSettingsCauseNoWarningButAMissingJoinDoes() {
        logger(true).onMembership(Membership.of(voters(1, 2, 3), 5));
        assertEquals(List.of("members index=5 voters=1,2,3 learners="), logged.lines());

        logger(false).onMembership(Membership.of(voters(1, 2, 3), 5));

        assertEquals(1, count("set cluster=" + THREE + " and join=true"));
    }

    @Test
    void outdatedSettingIsReportedOncePerList() {
        final MembersEntry.Member added = new MembersEntry.Member(4, true, 0, "[::1]:5500", "outside:6500");
        final MembershipLogger logger = logger(true);

        logger.onMembership(Membership.of(voters(1, 2, 3).with(added), 5));
        logger.onMembership(Membership.of(voters(1, 2, 3).with(added.promoted()), 6));
        logger.onMembership(Membership.of(voters(2, 3).with(added.promoted()), 7));

        assertEquals(1, count("members index=5 voters=1,2,3 learners=4"));
        assertEquals(1, count("set cluster="));
        assertEquals(1, count("set cluster=" + THREE + ",4=[::1]:5500/outside:6500 and"));
    }

    @Test
    void blankMemberWarnsOnlyWhileItHasNoLeader() {
        final NoLeaderWarning warning = new NoLeaderWarning();
        warning.check();
        warning.onLeader(true);
        warning.check();
        warning.onLeader(false);
        warning.check();
        assertEquals(0, count("--survivor"));

        warning.check();
        warning.check();

        assertEquals(1, count("--survivor"));
    }

    @Test
    void copyIsPointedToSurvivorOnlyIfItCannotVote(@TempDir final Path directory) throws IOException {
        final NodeIdentity identity = new NodeIdentity(1, Membership.of(1, 2, 3));
        new ChangedLog(directory, identity).bootstrap(Level.MEMBERSHIP, 1, 2, 3).close();
        ChangedLog.turnIntoCopy(directory);
        try (ChangedLog node = new ChangedLog(directory, identity)) {
            final BlankStateLogger logger = new BlankStateLogger(node.log, false);
            logger.onLeader(2);
            assertEquals(1, count("start and connect all members"));

            logger.onMembership(Membership.of(voters(1, 2), 5));
            logger.onVoteWithheld(0, 2, 3, "it is blank");
            logger.onEnded(3, 2);
            assertEquals(1, count("it is blank; " + NoLeaderWarning.ADVICE));

            new BlankStateLogger(node.members(voters(1, 2)).log, false).onEnded(3, 2);
            assertEquals(1, count("counts as failed until a leader has brought it up to date\"; if no leader can"));
        }
    }

    @Test
    void damageAdviceNamesSurvivorOnceMembersHaveChanged() {
        assertFalse(DamageAdvice.of(Membership.of(1)).contains("--survivor"));
        assertFalse(DamageAdvice.of(Membership.of(1, 2, 3)).contains("--survivor"));
        for (final MembersEntry entry : List.of(voters(1), voters(1, 2), voters(1, 2, 3))) {
            assertTrue(DamageAdvice.of(Membership.of(entry, 5)).contains("--survivor"), entry::toString);
        }
    }
}
