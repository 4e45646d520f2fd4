package io.quorumlog.node;

import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.config.UnknownVariables;
import io.quorumlog.node.process.ProcessExit;
import io.quorumlog.node.security.AccessCheck;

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
            final NodeConfig config =
                    NodeCommandLine.parse(flags, System.getenv(), "").config();
            AccessCheck.require(config, new NodePorts(config).bindAddress());
        } catch (final ConfigException | CannotStartException e) {
            System.out.println(e.getMessage());
            System.exit(ProcessExit.WRONG_SETTING);
        }
    }
}
