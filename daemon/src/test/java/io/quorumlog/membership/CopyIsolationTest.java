package io.quorumlog.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.MembersEntry.Member;
import io.quorumlog.raft.Membership;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which addresses member 3 uses if its setting names only itself, and its log names two more members. */
class CopyIsolationTest {
    private static final Membership LOGGED = Membership.of(
            new MembersEntry(0, List.of(member(1, "one"), member(2, "two"), member(3, "three")), List.of()), 20);

    private static Member member(final int id, final String host) {
        return new Member(id, false, 0, host + ":7500", host + ":6500");
    }

    private static PeerDirectory start(final String host, final boolean isBlank) {
        final PeerDirectory directory = new PeerDirectory(3, Membership.of(3), List.of(member(3, host)));
        directory.onLog(LOGGED, LOGGED);
        directory.onStart(isBlank);
        return directory;
    }

    /** A copy is not blank after {@code --trust-copy}, or if it is a disk snapshot. */
    @ParameterizedTest
    @CsvSource({"staging,true", "staging,false", "three,true"})
    void copyUsesOnlyItsSettingUntilItHasALeader(final String host, final boolean isBlank) {
        final PeerDirectory directory = start(host, isBlank);
        assertEquals(List.of(), directory.peerAddresses(1));
        assertNull(directory.member(1));
        assertEquals(member(3, host), directory.member(3));
        assertEquals(List.of("one:7500"), directory.admittedAddresses(1));
        final int version = directory.version();

        directory.onLeader(1);

        assertEquals(List.of("one:7500"), directory.peerAddresses(1));
        assertNotEquals(version, directory.version());
    }

    @ParameterizedTest
    @ValueSource(strings = {"three", "THREE."})
    void restartedMemberDialsTheAddressesInItsLog(final String host) {
        assertEquals(List.of("one:7500"), start(host, false).peerAddresses(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void copiesOfAllMembersUseTheirSettingUntilTheMembershipChanges(final int leader) {
        final List<Member> copies = List.of(member(1, "a"), member(2, "b"), member(3, "c"));
        final PeerDirectory directory = new PeerDirectory(3, Membership.of(1, 2, 3), copies);
        directory.onLog(LOGGED, LOGGED);
        directory.onStart(false);

        directory.onLeader(leader);
        assertEquals(List.of("a:7500"), directory.peerAddresses(1));
        assertEquals(member(1, "a"), directory.member(1));

        final Membership changed = Membership.of(
                new MembersEntry(0, List.of(member(1, "d"), member(2, "b"), member(3, "c")), List.of()), 21);
        directory.onLog(changed, changed);
        directory.onLeader(leader);
        assertEquals(member(1, "d"), directory.member(1));
    }
}
