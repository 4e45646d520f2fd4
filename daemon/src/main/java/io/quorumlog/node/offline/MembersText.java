package io.quorumlog.node.offline;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.raft.Membership;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** Formats memberships for the offline tasks. */
final class MembersText {
    private MembersText() {}

    /** For example {@code 1, 2, 4 (learner)}. */
    static String of(final Membership members) {
        return members.ids()
                .mapToObj(id -> id + (members.isVoter(id) ? "" : " (learner)"))
                .collect(Collectors.joining(", "));
    }

    /** For example {@code 1=a:5500/a:6500 4=d:5500/d:6500,learner,replaces=1 removed=2,3}. */
    static String of(final MembersEntry entry) {
        return entry.members().stream().map(MembersText::of).collect(Collectors.joining(" "))
                + (entry.removed().isEmpty()
                        ? ""
                        : " removed=" + ids(entry.removed()).replace(" ", ""))
                + (entry.clusterIdHigh() == 0
                        ? ""
                        : " cluster-id-prefix=" + HexFormat.of().toHexDigits(entry.clusterIdHigh()));
    }

    private static String of(final MembersEntry.Member member) {
        return member.id() + "=" + member.peerAddress() + "/" + member.clientAddress()
                + (member.isLearner() ? ",learner" : "")
                + (member.replaces() == 0 ? "" : ",replaces=" + member.replaces());
    }

    static String ids(final List<Integer> ids) {
        return ids.isEmpty() ? "none" : ids.stream().map(Object::toString).collect(Collectors.joining(", "));
    }
}
