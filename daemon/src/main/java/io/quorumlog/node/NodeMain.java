package io.quorumlog.node;

import io.quorumlog.log.format.StorageException;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.node.config.ConfigException;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.config.UnknownVariables;
import io.quorumlog.node.offline.OfflineTask;
import io.quorumlog.node.process.ProcessExit;
import io.quorumlog.node.process.StandardError;
import io.quorumlog.node.process.StandardOutput;
import io.quorumlog.node.security.CertificateWatcher;
import io.quorumlog.node.security.UsersWatcher;
import io.quorumlog.store.ChronicleFlags;
import java.security.Security;
import java.util.Locale;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Where the process begins. Whatever goes wrong ends it with one line and an exit status. */
public final class NodeMain {
    private NodeMain() {}

    /** @param arguments the settings, as {@code --help} lists them */
    public static void main(final String[] arguments) {
        final StopSignal stopSignal = StopSignal.install();
        final ProcessExit end = new ProcessExit(StandardError.install());
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> end.withThrowable(thrown));
        // We print and parse the same in every country and time zone, and Java need not load its data about them.
        Locale.setDefault(Locale.ROOT);
        System.setProperty("java.locale.providers", "SPI");
        TimeZone.setDefault(new SimpleTimeZone(0, "UTC"));
        ChronicleFlags.apply();
        // Names are looked up anew at each attempt to connect: a peer may have moved, or may have got its name only
        // now. Otherwise Java would give old answers for 30 s, and remember for 10 s that a name was not there. Java
        // reads these properties once.
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");

        // A client could have the loop shake hands again and again, in the middle of a connection.
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        // A node has one certificate and no use for SNI. Java would fail the handshake for a name with an underscore.
        System.setProperty("jdk.tls.server.disableExtensions", "server_name");

        final NodeCommandLine.Parsed parsed =
                orEnd(() -> NodeCommandLine.parse(arguments, System.getenv(), version()), end);
        if (parsed.text() != null) {
            StandardOutput.print(output -> output.write(parsed.text()), end);
            end.quietly(ProcessExit.STOPPED);
        }
        if (parsed.offline() != null) {
            stopSignal.uninstall();
            lookOffline(parsed.offline(), end);
        }
        UnknownVariables.in(System.getenv()).forEach(LoggerFactory.getLogger(NodeMain.class)::warn);
        final NodeConfig config = parsed.config();
        final UsersWatcher users = orEnd(() -> UsersWatcher.begin(config.clients()), end);
        final TlsSettings tls = orEnd(() -> CertificateWatcher.begin(config.tls(), config.self()), end);
        final Node node = new Node(config, users, tls, version(), end);
        stopSignal.stops(node);
        node.start();
    }

    private static <T> T orEnd(final Supplier<T> task, final ProcessExit end) {
        try {
            return task.get();
        } catch (final ConfigException e) {
            end.withLine(ProcessExit.WRONG_SETTING, e.getMessage());
            throw e;
        }
    }

    /** Does not return. */
    private static void lookOffline(final OfflineTask task, final ProcessExit end) {
        try {
            StandardOutput.print(task::run, end);
            end.quietly(ProcessExit.STOPPED);
        } catch (final StorageException e) {
            end.withLine(ProcessExit.FAILED, Node.inDirectory(task.dataDir(), e.getMessage()));
        }
    }

    /** The version in the jar's manifest. */
    private static String version() {
        final String version = NodeMain.class.getPackage().getImplementationVersion();
        return version == null ? "unknown" : version;
    }
}
