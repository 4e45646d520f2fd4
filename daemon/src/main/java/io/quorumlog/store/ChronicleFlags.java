package io.quorumlog.store;

import net.openhft.posix.PosixAPI;

/**
 * Disables Chronicle features that are unacceptable in a database: analytics, banners and background threads. The
 * settings take effect only if they are applied before the first Chronicle class is loaded.
 */
public final class ChronicleFlags {
    private ChronicleFlags() {}

    /** Must be called first in every process. Idempotent. The command line can override some of the settings. */
    public static void apply() {
        // No HTTP client thread, and no identification files in the home directory.
        preset("chronicle.analytics.disable", "true");
        preset("chronicle.announcer.disable", "true");
        // Unmap and close immediately on the calling thread, not later on a background thread.
        preset("background.releaser", "false");
        // The disk monitor thread only logs, and needs a library that is not shipped. The store reserves its own space.
        System.setProperty("chronicle.disk.monitor.disable", "true");
        // Otherwise Chronicle would ask the kernel to write back unmapped pages, which Linux does anyway, and would
        // generate many classes for that at every startup. The store does its own flushing.
        PosixAPI.useNoOpPosixApi();
    }

    private static void preset(final String name, final String value) {
        if (System.getProperty(name) == null) {
            System.setProperty(name, value);
        }
    }
}
