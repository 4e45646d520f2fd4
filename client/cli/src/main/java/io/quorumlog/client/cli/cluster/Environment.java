package io.quorumlog.client.cli.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The environment in which the script was called, with {@linkplain RawText raw} values. */
record Environment(Map<String, String> variables) {
    /** Meant for the nodes. The script hides them from this JVM by adding {@link #HIDDEN_PREFIX} to their names. */
    static final List<String> JVM_OPTIONS = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    static final String HIDDEN_PREFIX = "CLUSTER_NODE_";

    private static final Set<String> NEVER_SAVED = Set.of(
            "QUORUMLOG_NODE_ID",
            "QUORUMLOG_CLUSTER",
            "QUORUMLOG_DATA_DIR",
            "QUORUMLOG_USER",
            "QUORUMLOG_TLS",
            "QUORUMLOG_CONSOLE_KEY",
            "QUORUMLOG_OUTBOX_URL",
            "QUORUMLOG_OUTBOX_SCHEMA",
            "QUORUMLOG_SERVERS");

    static Environment ofThisProcess() {
        Map<String, String> variables = new HashMap<>();
        try {
            // System.getenv() replaces bytes that are not valid UTF-8.
            String all = Files.readString(Path.of("/proc/self/environ"), StandardCharsets.ISO_8859_1);
            for (String variable : all.split("\0", -1)) {
                int equals = variable.indexOf('=');
                if (equals > 0) {
                    variables.put(variable.substring(0, equals), variable.substring(equals + 1));
                }
            }
        } catch (IOException noProcFileSystem) {
            System.getenv().forEach((name, value) -> variables.put(name, RawText.encode(value)));
        }
        for (String name : JVM_OPTIONS) {
            String value = variables.remove(HIDDEN_PREFIX + name);
            if (value != null) {
                variables.put(name, value);
            }
        }
        return new Environment(variables);
    }

    /** Returns a value as text; empty if the variable is not set. */
    String text(String name) {
        return RawText.decode(variables.getOrDefault(name, ""));
    }

    /** Returns the variables that are saved for a node's next start. Credentials are not among them. */
    SortedMap<String, String> settings() {
        SortedMap<String, String> settings = new TreeMap<>(variables);
        settings.keySet().removeIf(name -> !isSetting(name));
        return settings;
    }

    private static boolean isSetting(String name) {
        return name.matches("QUORUMLOG_\\w*|JAVA_OPTS|JDK_JAVA_OPTIONS|JAVA_TOOL_OPTIONS")
                && !name.startsWith("QUORUMLOG_PASS")
                && !NEVER_SAVED.contains(name);
    }
}
