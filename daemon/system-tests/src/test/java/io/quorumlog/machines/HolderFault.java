package io.quorumlog.machines;

import io.quorumlog.machines.Replicas.Instance;
import io.quorumlog.process.TestNetwork;

/** A fault that costs a process its lease. */
enum HolderFault {
    KILL,
    PAUSE,
    ISOLATE,
    /** The nodes still get the requests on its open connections, but all replies are lost. */
    DEAFEN,
    /**
     * The leader answers the library's probes, but gets no transaction. Fenced writes are therefore sent while the lease is
     * held, and arrive after the successor's.
     */
    DELAY_WRITES,
    /** The work returns, which releases the lease. */
    RESIGN;

    private static final int TRANSACTION_PACKET_BYTES = 200;

    /** Returns the action that ends the fault. */
    Runnable inject(Instance holder, Replicas replicas, TestNetwork network) {
        return switch (this) {
            case KILL -> {
                replicas.kill(holder);
                yield () -> replicas.start(holder.machine());
            }
            case PAUSE -> {
                holder.program().signal("STOP");
                yield () -> holder.program().signal("CONT");
            }
            case ISOLATE -> {
                network.isolate(holder.machine());
                yield network::heal;
            }
            case DEAFEN -> {
                network.deafen(holder.machine());
                yield network::heal;
            }
            case DELAY_WRITES -> {
                network.dropLargePackets(holder.machine(), TRANSACTION_PACKET_BYTES);
                yield network::heal;
            }
            case RESIGN -> {
                holder.order(ChaosReplica.Order.RESIGN);
                yield () -> {};
            }
        };
    }
}
