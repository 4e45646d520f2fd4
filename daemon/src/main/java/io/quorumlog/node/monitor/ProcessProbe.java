package io.quorumlog.node.monitor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorumlog.metrics.ProcessFigures;
import io.quorumlog.node.config.WholeNumber;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads process metrics from the JVM and the operating system. */
final class ProcessProbe {
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final String RESIDENT = "VmRSS:";
    private static final long KIB = 1024;

    private ProcessProbe() {}

    static ProcessFigures sample() {
        final MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        final List<ProcessFigures.Collector> collectors = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .map(each -> new ProcessFigures.Collector(
                        each.getName(), each.getCollectionCount(), each.getCollectionTime()))
                .toList();
        final UnixOperatingSystemMXBean system =
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix ? unix : null;
        return new ProcessFigures(
                system == null ? ProcessFigures.UNKNOWN : system.getProcessCpuTime(),
                residentBytes(),
                system == null ? ProcessFigures.UNKNOWN : system.getOpenFileDescriptorCount(),
                system == null ? ProcessFigures.UNKNOWN : system.getMaxFileDescriptorCount(),
                ManagementFactory.getRuntimeMXBean().getStartTime(),
                collectors,
                memory.getHeapMemoryUsage().getUsed(),
                memory.getNonHeapMemoryUsage().getUsed());
    }

    private static long residentBytes() {
        try {
            for (final String line : Files.readAllLines(STATUS)) {
                if (line.startsWith(RESIDENT)) {
                    final String kibibytes =
                            line.substring(RESIDENT.length()).replace("kB", "").trim();
                    final long number = WholeNumber.parse(kibibytes);
                    return number < 0 ? ProcessFigures.UNKNOWN : number * KIB;
                }
            }
        } catch (final IOException noSuchFile) {
            // The file exists only on Linux.
        }
        return ProcessFigures.UNKNOWN;
    }
}
