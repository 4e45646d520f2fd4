package io.quorumlog.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.Membership;
import java.util.HexFormat;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class StateMachineTest {
    private static final Membership MEMBERS = Membership.of(3, 1);
    private static final ClusterIdentity CLUSTER = new ClusterIdentity(5, 6, MEMBERS, Level.RETENTION);

    private final StateMachine machine = new StateMachine();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[ClusterIdentity.MAX_LENGTH]);

    @Test
    void entriesTakeEffectWhenCommitted() {
        appendCluster();
        appendTrim(9, 7);
        assertNull(machine.cluster().committed());
        assertEquals(Level.FIRST, machine.level().value());

        machine.commitUpTo(8);

        assertEquals(CLUSTER, machine.cluster().committed());
        assertEquals(Level.RETENTION, machine.level().value());
        assertEquals(1, machine.trimPoint().value());
        assertEquals(7, machine.trimPoint().newest());
    }

    @Test
    void truncationUndoesEveryComponent() {
        appendCluster();
        appendTrim(9, 7);

        machine.truncateFrom(1);
        machine.commitUpTo(9);

        assertNull(machine.cluster().latest());
        assertEquals(Level.FIRST, machine.level().value());
        assertEquals(1, machine.trimPoint().value());
    }

    @Test
    void snapshotHoldsTheCommittedStateInTheLayoutOfFormat2() {
        appendCluster();
        appendTrim(9, 7);
        appendTrim(10, 8);
        machine.commitUpTo(9);

        final SnapshotWriter snapshot = new SnapshotWriter();
        snapshot.begin(8);
        machine.writeSnapshot(snapshot);

        final byte[] bytes = new byte[snapshot.recordLength()];
        snapshot.buffer().getBytes(0, bytes);
        assertEquals(
                "0500000000000000" + "0600000000000000" + "0800000000000000" + "0700000000000000" + "0200" + "0100"
                        + "0100000004000000" + "01000300",
                HexFormat.of().formatHex(bytes, LogRecord.HEADER_LENGTH, bytes.length));

        final FileStateRecord record = new FileStateRecord().wrap(new UnsafeBuffer(bytes));
        assertTrue(record.isWellFormed());
        final StateMachine restored = new StateMachine();
        restored.restore(record);
        assertEquals(new ClusterIdentity(5, 6, MEMBERS), restored.cluster().committed());
        assertEquals(Level.RETENTION, restored.level().value());
        assertEquals(7, restored.trimPoint().value());
    }

    private void appendCluster() {
        machine.append(RecordKind.CLUSTER, 1, payload, 0, CLUSTER.encode(payload, 0));
    }

    private void appendTrim(final long index, final long before) {
        payload.putLong(0, before, LITTLE_ENDIAN);
        machine.append(RecordKind.TRIM, index, payload, 0, Long.BYTES);
    }
}
