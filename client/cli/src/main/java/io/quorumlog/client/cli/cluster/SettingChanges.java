package io.quorumlog.client.cli.cluster;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reports the settings that differ from a node's last start, each only once for all nodes. */
final class SettingChanges {
    private final Terminal terminal;
    private final Set<String> reported = new HashSet<>();

    SettingChanges(Terminal terminal) {
        this.terminal = terminal;
    }

    void report(Map<String, String> before, Map<String, String> now) {
        Set<String> names = new TreeSet<>(before.keySet());
        names.addAll(now.keySet());
        for (String name : names) {
            if (!Objects.equals(before.get(name), now.get(name)) && reported.add(name)) {
                terminal.warnRaw(name + " is now " + describe(now.get(name)) + ", but was " + describe(before.get(name))
                        + " at the last start");
            }
        }
    }

    private static String describe(@Nullable String value) {
        return value == null ? "not set" : ShellSyntax.quote(value);
    }
}
