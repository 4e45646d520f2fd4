package io.quorumlog.node;

import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.config.Setting;
import io.quorumlog.node.config.UnknownVariables;
import io.quorumlog.node.process.ProcessExit;
import io.quorumlog.node.security.AccessCheck;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the settings in the environment for {@code scripts/cluster}, without starting a node. The only argument is
 * the member list. Misspelled settings are reported on standard error. An invalid one is reported on standard output,
 * with exit status {@link ProcessExit#WRONG_SETTING}.
 */
final class SettingsCheck {
    private SettingsCheck() {}

    public static void main(final String[] arguments) {
        UnknownVariables.in(System.getenv()).forEach(line -> System.err.println("cluster: " + line));
        try {
            // This ID and directory are always valid, so only the user's settings can fail.
            final String[] flags = {"--node-id", "1", "--cluster", arguments[0], "--data-dir", "."};
            final Map<String, String> environment = new HashMap<>(System.getenv());
            if (!environment.containsKey(Setting.BIND.environmentVariable())) {
                // The script gives this default to nodes that listen on its own loopback address.
                environment.putIfAbsent(Setting.TLS_PEERS.environmentVariable(), "off");
            }
            final NodeConfig config =
                    NodeCommandLine.parse(flags, environment, "").config();
            AccessCheck.require(config, new NodePorts(config).bindAddress());
        } catch (final ConfigException | CannotStartException e) {
            System.out.println(e.getMessage());
            System.exit(ProcessExit.WRONG_SETTING);
        }
    }
}
