package io.quorumlog.client.cli.cluster;

import io.quorumlog.processes.NodeProcess;
import io.quorumlog.processes.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Works out the settings of a node, starts it, and records those settings and its process ID. */
final class NodeLauncher {
    private static final String HTTP = "QUORUMLOG_HTTP";
    private static final int HTTP_PORT_OFFSET = 1000;

    private final Installation installation;
    private final DataDirectory data;
    private final Topology topology;
    private final Environment environment;
    private final SettingChanges changes;

    NodeLauncher(Installation installation, Topology topology, Environment environment, Terminal terminal) {
        this.installation = installation;
        this.data = installation.data();
        this.topology = topology;
        this.environment = environment;
        this.changes = new SettingChanges(terminal);
    }

    /** @param restoreSettings whether the node's last settings apply where the environment has none */
    OsProcess launch(int id, boolean restoreSettings) throws IOException, InterruptedException {
        if (!Files.isDirectory(data.node(id))) {
            Files.createDirectories(
                    data.node(id), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxrwx---")));
        }
        SavedSettings saved = new SavedSettings(data);
        Optional<Map<String, String>> last = saved.read(id);
        Map<String, String> settings = environment.settings();
        if (last.isPresent()) {
            if (restoreSettings) {
                last.get().forEach(settings::putIfAbsent);
            }
            changes.report(last.get(), settings);
        }
        saved.write(id, settings);

        OsProcess node;
        try {
            node = NodeProcess.startDetached(exports(variables(id, settings)), command(id), quote(data.log(id)));
        } catch (IOException e) {
            throw CommandException.failure("could not start node " + id + ": " + e.getMessage());
        }
        Files.writeString(data.pidFile(id), node.pid() + "\n");
        return node;
    }

    private Map<String, String> variables(int id, Map<String, String> settings) {
        Map<String, String> variables = new TreeMap<>(environment.variables());
        variables.keySet().retainAll(Environment.JVM_OPTIONS);
        variables.putAll(settings);
        int httpPort = topology.clientPort(id) + HTTP_PORT_OFFSET;
        if (httpPort <= Topology.MAX_PORT && !topology.isPeerPort(httpPort)) {
            variables.putIfAbsent(HTTP, Topology.HOST + ":" + httpPort);
        }
        return variables;
    }

    private static String exports(Map<String, String> variables) {
        StringBuilder script = new StringBuilder("unset QUORUMLOG_USER QUORUMLOG_PASSWORD QUORUMLOG_TLS\n");
        Environment.JVM_OPTIONS.forEach(name -> script.append("unset " + Environment.HIDDEN_PREFIX + name + "\n"));
        variables.forEach((name, value) -> script.append("export " + name + "=" + ShellSyntax.quote(value) + "\n"));
        return script.toString();
    }

    private String command(int id) {
        return "sh " + quote(installation.nodeScript()) + " --node-id " + id + " " + topology.clusterFlags(id)
                + " --data-dir " + quote(data.node(id));
    }

    private static String quote(Path path) {
        return ShellSyntax.quote(RawText.encode(path.toString()));
    }
}
