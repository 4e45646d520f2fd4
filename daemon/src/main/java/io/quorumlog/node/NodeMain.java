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
import io.quorumlog.status.ZoneData;
import io.quorumlog.store.ChronicleFlags;
import java.security.Security;
import java.util.Locale;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** The daemon's entry point. Every failure ends the process with a one-line message and an exit status. */
public final class NodeMain {
    private NodeMain() {}

    /** @param arguments the flags that {@code --help} lists */
    public static void main(final String[] arguments) {
        final StopSignal stopSignal = StopSignal.install();
        final ProcessExit exit = new ProcessExit(StandardError.install());
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> exit.withThrowable(thrown));
        // Make output and parsing independent of locale and time zone, and avoid loading the JDK's data for them.
        Locale.setDefault(Locale.ROOT);
        System.setProperty("java.locale.providers", "SPI");
        TimeZone.setDefault(new SimpleTimeZone(0, "UTC"));
        ChronicleFlags.apply();
        // Resolve names again on every connection attempt, because a peer's address may have changed or only just been
        // registered. By default the JDK caches results for 30 s and failures for 10 s. It reads these properties only
        // once.
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");

        // Otherwise a client could make the event loop repeat the TLS handshake on an open connection at will.
        System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
        // A node has one certificate and no use for SNI. Java would fail the handshake for a name with an underscore.
        System.setProperty("jdk.tls.server.disableExtensions", "server_name");

        final NodeCommandLine.Parsed parsed =
                orExit(() -> NodeCommandLine.parse(arguments, System.getenv(), version()), exit);
        if (parsed.text() != null) {
            StandardOutput.print(output -> output.write(parsed.text()), exit);
            exit.quietly(ProcessExit.STOPPED);
        }
        if (parsed.offline() != null) {
            stopSignal.uninstall();
            runOffline(parsed.offline(), exit);
        }
        UnknownVariables.in(System.getenv()).forEach(LoggerFactory.getLogger(NodeMain.class)::warn);
        final NodeConfig config = parsed.config();
        final UsersWatcher users = orExit(() -> UsersWatcher.begin(config.clients()), exit);
        final TlsSettings tls = orExit(() -> CertificateWatcher.begin(config.tls(), config.self()), exit);
        // Otherwise the first STATUS would make the event loop read a file.
        ZoneData.version();
        final Node node = new Node(config, users, tls, version(), exit);
        stopSignal.setNode(node);
        node.start();
    }

    private static <T> T orExit(final Supplier<T> task, final ProcessExit exit) {
        try {
            return task.get();
        } catch (final ConfigException e) {
            exit.withLine(ProcessExit.WRONG_SETTING, e.getMessage());
            throw e;
        }
    }

    /** Runs an offline task and exits; does not return. */
    private static void runOffline(final OfflineTask task, final ProcessExit exit) {
        try {
            StandardOutput.print(task::run, exit);
            exit.quietly(ProcessExit.STOPPED);
        } catch (final StorageException e) {
            exit.withLine(ProcessExit.FAILED, Node.inDirectory(task.dataDir(), e.getMessage()));
        } catch (final ConfigException e) {
            exit.withLine(ProcessExit.WRONG_SETTING, e.getMessage());
        }
    }

    /** Returns the version from the jar's manifest. */
    private static String version() {
        final String version = NodeMain.class.getPackage().getImplementationVersion();
        return version == null ? "unknown" : version;
    }
}
