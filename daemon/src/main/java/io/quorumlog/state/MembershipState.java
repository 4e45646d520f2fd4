package io.quorumlog.state;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The memberships that {@code MEMBERS} entries set. All accessors return null until there is such an entry. */
public final class MembershipState implements StateComponent {
    /** In ascending order of index. There are several only while the known commit index lags. */
    private final List<Membership> uncommitted = new ArrayList<>();

    private @Nullable Membership committed;

    MembershipState() {}

    @Override
    public void append(
            final byte kind, final long index, final DirectBuffer payload, final int offset, final int length) {
        if (kind == RecordKind.MEMBERS) {
            uncommitted.add(Membership.of(Objects.requireNonNull(MembersEntry.decode(payload, offset, length)), index));
        }
    }

    @Override
    public void truncateFrom(final long index) {
        uncommitted.removeIf(membership -> membership.index() >= index);
    }

    @Override
    public void commitUpTo(final long index) {
        while (!uncommitted.isEmpty() && uncommitted.get(0).index() <= index) {
            committed = uncommitted.remove(0);
        }
    }

    @Override
    public void writeSnapshot(final SnapshotWriter snapshot) {
        if (committed != null) {
            snapshot.membership(committed);
        }
    }

    @Override
    public void restore(final FileStateRecord snapshot) {
        final Membership restored = snapshot.membership();
        if (restored != null && (committed == null || restored.index() > committed.index())) {
            committed = restored;
        }
    }

    /** Returns the newest membership, committed or not. */
    public @Nullable Membership latest() {
        return uncommitted.isEmpty() ? committed : uncommitted.get(uncommitted.size() - 1);
    }

    /** Returns the newest one that is known to be committed. A leader appends a change only after the previous one is. */
    public @Nullable Membership settled() {
        return uncommitted.size() < 2 ? committed : uncommitted.get(uncommitted.size() - 2);
    }
}
