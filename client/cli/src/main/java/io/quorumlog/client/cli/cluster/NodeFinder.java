package io.quorumlog.client.cli.cluster;

import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the processes of nodes. A pid file is only a hint: it may be missing or overwritten, and its number may belong
 * to another process by now.
 */
record NodeFinder(DataDirectory data) {
    /** Returns the processes of those nodes that run, ordered by ID. */
    Map<Integer, OsProcess> find(List<Integer> ids) throws IOException, InterruptedException {
        Map<Integer, OsProcess> running = new TreeMap<>();
        List<Integer> missing = new ArrayList<>();
        for (int id : ids) {
            Optional<OsProcess> recorded = readPidFile(id);
            if (recorded.isPresent() && isNode(recorded.get(), id)) {
                running.put(id, recorded.get());
            } else {
                missing.add(id);
            }
        }
        for (OsProcess process : missing.isEmpty()
                ? List.<OsProcess>of()
                : OsProcess.withText(data.path().toString())) {
            for (int id : missing) {
                if (process.commandLineContains(data.node(id).toString()) && isJavaNode(process, id)) {
                    running.putIfAbsent(id, process);
                }
            }
        }
        return running;
    }

    private Optional<OsProcess> readPidFile(int id) {
        try {
            return Files.readString(data.pidFile(id), StandardCharsets.ISO_8859_1)
                    .lines()
                    .findFirst()
                    .map(String::strip)
                    .filter(line -> line.matches("[1-9][0-9]{0,9}"))
                    .map(line -> new OsProcess(Long.parseLong(line)));
        } catch (IOException missingOrUnreadable) {
            return Optional.empty();
        }
    }

    /** The shell that creates a class archive has the node's arguments too, and can outlive the node. */
    private boolean isJavaNode(OsProcess process, int id) throws IOException, InterruptedException {
        return process.commandLineContains("-jar") ? isNode(process, id) : holdsLock(process, id);
    }

    /** The lock file identifies a node whose directory was moved or linked after it started. */
    private boolean isNode(OsProcess process, int id) throws IOException, InterruptedException {
        return process.hasArguments("--data-dir", data.node(id).toString()) || holdsLock(process, id);
    }

    private boolean holdsLock(OsProcess process, int id) {
        return process.hasOpen(data.node(id).resolve(DirectoryLocks.FILE_NAME));
    }
}
