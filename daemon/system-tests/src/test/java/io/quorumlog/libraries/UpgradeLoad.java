package io.quorumlog.libraries;

import org.jspecify.annotations.NullMarked;

/** Programs of the previous release that keep working, without a restart, throughout {@link RollingUpgradeIT}. */
@NullMarked
interface UpgradeLoad {
    /** Returns a wait that ends when each kind of work has advanced since this call. */
    Runnable expectProgress();

    /** Stops the programs, and checks everything that the cluster has acknowledged to them. */
    void finish();
}
