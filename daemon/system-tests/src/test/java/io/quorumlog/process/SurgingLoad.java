package io.quorumlog.process;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A load that runs at full speed while a fault strikes, so that appends are in flight, and is paced afterwards, so that
 * a restarting node gets the CPU. Nothing is appended before the first surge.
 */
final class SurgingLoad implements AutoCloseable {
    private final ProcessCluster cluster;
    private final int clients;
    private final int paddingBytes;
    private final List<AppendLoad> loads = new ArrayList<>();
    private AppendLoad paced;

    /** The number of clients and the padding apply to the surges. */
    SurgingLoad(final ProcessCluster cluster, final int clients, final int paddingBytes) {
        this.cluster = cluster;
        this.clients = clients;
        this.paddingBytes = paddingBytes;
    }

    /** Runs an action under full load, which is passed to it. */
    void surge(final Consumer<AppendLoad> action) {
        try (AppendLoad full = new AppendLoad(cluster, clients, paddingBytes)) {
            loads.add(full);
            action.accept(full);
        }
        if (paced == null) {
            paced = AppendLoad.paced(cluster, 1);
            loads.add(paced);
        }
    }

    /** After a surge, waits until this many more paced appends have been acknowledged. */
    void awaitMore(final int more) {
        paced.awaitMore(more);
    }

    @Override
    public void close() {
        loads.forEach(AppendLoad::close);
    }

    /** Applies {@link AppendLoad#check(List)} to every surge and to the paced appends. */
    void check(final List<RespClient.Entry> log) {
        loads.forEach(load -> load.check(log));
    }
}
