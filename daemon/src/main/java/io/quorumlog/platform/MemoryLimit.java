package io.quorumlog.platform;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** The memory that this process may use. Java's API misses the limit of a parent cgroup, such as a systemd slice. */
public final class MemoryLimit {
    /** Starts the line of cgroup v2. */
    private static final String UNIFIED = "0::/";

    private MemoryLimit() {}

    public static long bytes() {
        return Math.min(
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize(),
                ofCgroup(Path.of("/proc/self/cgroup"), Path.of("/sys/fs/cgroup")));
    }

    /** The lowest limit of this process's cgroup and its ancestors; {@link Long#MAX_VALUE} if there is none. */
    static long ofCgroup(final Path membership, final Path mount) {
        long lowest = Long.MAX_VALUE;
        for (final String line : read(membership)
                .lines()
                .filter(each -> each.startsWith(UNIFIED))
                .toList()) {
            // A container may see its own cgroup at the mount point, while the line has the host's path.
            for (Path group = resolve(mount, line.substring(UNIFIED.length()));
                    group != null && group.startsWith(mount);
                    group = group.getParent()) {
                final String limit = read(group.resolve("memory.max")).strip();
                lowest = limit.matches("[0-9]{1,18}") ? Math.min(lowest, Long.parseLong(limit)) : lowest;
            }
        }
        return lowest;
    }

    private static Path resolve(final Path mount, final String group) {
        try {
            return mount.resolve(group).normalize();
        } catch (final InvalidPathException notInThisLocale) {
            return mount;
        }
    }

    private static String read(final Path file) {
        try {
            return Files.readString(file);
        } catch (final IOException absent) {
            return "";
        }
    }
}
