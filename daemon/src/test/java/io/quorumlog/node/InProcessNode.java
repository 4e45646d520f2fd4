package io.quorumlog.node;

import static io.quorumlog.Waiting.PATIENCE;
import static io.quorumlog.Waiting.untilTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.record.Level;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.node.process.TestExit;
import io.quorumlog.node.security.UsersWatcher;
import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.FreePorts;
import io.quorumlog.store.ChronicleFlags;
import io.quorumlog.store.os.NativeLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a real node in this JVM for the tests of one class. A fatal error of the node ends the JVM, as it would end a daemon. */
@NullMarked
public final class InProcessNode implements BeforeAllCallback, AfterAllCallback {
    private record Running(Path directory, int port, Node node, QuorumLogClient client) {}

    private @Nullable Running running;

    @Override
    public void beforeAll(final ExtensionContext context) throws IOException {
        ChronicleFlags.apply();
        // Otherwise the node would choose its directory for the whole JVM, whose later tests outlive that directory.
        NativeLibrary.extractTo(Path.of(System.getProperty("java.io.tmpdir")));
        final Path directory = Files.createTempDirectory("quorumlog-node");
        final int peerPort = FreePorts.nextRun(2);
        final int port = peerPort + 1;
        final String[] arguments = {
            "--node-id=1",
            "--cluster=1=127.0.0.1:" + peerPort + ":" + port,
            "--data-dir=" + directory,
            "--durability=page-cache",
            "--warm-up=off"
        };
        final NodeConfig config =
                NodeCommandLine.parse(arguments, Map.of(), "test").config();
        final Node node =
                new Node(config, UsersWatcher.begin(config.clients()), TlsSettings.NONE, "test", TestExit.create());
        node.start();
        final QuorumLogClient client = QuorumLogClient.builder()
                .servers("127.0.0.1:" + port)
                .timeout(PATIENCE)
                .build();
        running = new Running(directory, port, node, client);
        untilTrue(
                "the newest feature level",
                () -> String.valueOf(Level.NEWEST).equals(client.status().get("level")));
    }

    @Override
    public void afterAll(final ExtensionContext context) {
        if (running != null) {
            running.client().close();
            running.node().shutDown();
            FileTree.delete(running.directory());
        }
    }

    public int port() {
        return Objects.requireNonNull(running).port();
    }

    public String servers() {
        return "127.0.0.1:" + port();
    }

    /** Returns a client that all tests share, so none may close it. */
    public QuorumLogClient client() {
        return Objects.requireNonNull(running).client();
    }
}
