package io.quorumlog.bench;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A process with a SOFAJRaft node, whose state machine only acknowledges the entries. It answers two requests: a
 * {@code byte[]} is an entry, and a {@code long[]} has the arguments of a load to run in this process. A reply of the
 * type {@code String} is an error.
 */
@NullMarked
final class JraftNode extends StateMachineAdapter {
    /** The most entries that the leader takes from its queue at once. The default is 32. */
    static final int APPLY_BATCH = 256;

    /** The election timer fires after the timeout plus a random delay of up to this time. */
    static final int MAX_ELECTION_DELAY_MS = 100;

    /** A candidate holds its lock while it connects to each member, so a silent one delays every vote by this time. */
    static final int CONNECT_TIMEOUT_MS = 30;

    private static final String HOST = "127.0.0.1";

    private final int firstPort;
    private final int id;
    private volatile @Nullable Node node;
    private volatile boolean isLeader;

    private JraftNode(final int firstPort, final int id) {
        this.firstPort = firstPort;
        this.id = id;
    }

    /** Takes the port of node 1, whether to use short timeouts, and the node's id. */
    public static void main(final String[] arguments) throws IOException, InterruptedException {
        new JraftNode(Integer.parseInt(arguments[0]), Integer.parseInt(arguments[2]))
                .start(Boolean.parseBoolean(arguments[1]));
        Thread.currentThread().join();
    }

    static PeerId peer(final int firstPort, final int id) {
        return new PeerId(HOST, firstPort + id - 1);
    }

    private void start(final boolean shortTimeouts) throws IOException {
        final PeerId self = peer(firstPort, id);
        RpcFactoryHelper.rpcFactory().ensurePipeline();
        // The server of RaftRpcServerFactory would listen on all interfaces.
        final RpcServer server = new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(HOST, self.getPort(), true));
        RaftRpcServerFactory.addRaftRequestProcessors(server);
        server.registerProcessor(new Processor<>(byte[].class, this::append));
        server.registerProcessor(new Processor<>(long[].class, this::measure));
        node = new RaftGroupService("log", self, options(shortTimeouts), server).start();
    }

    private NodeOptions options(final boolean shortTimeouts) throws IOException {
        final Path directory = Files.createDirectories(Path.of("node-" + id));
        final NodeOptions options = new NodeOptions();
        options.setFsm(this);
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        options.setInitialConf(new Configuration(IntStream.rangeClosed(1, ComparedCluster.NODES)
                .mapToObj(member -> peer(firstPort, member))
                .toList()));
        options.getRaftOptions().setSync(true);
        options.getRaftOptions().setApplyBatch(APPLY_BATCH);
        if (shortTimeouts) {
            options.setElectionTimeoutMs(ComparedCluster.ELECTION_TIMEOUT_MS);
            options.setRpcConnectTimeoutMs(CONNECT_TIMEOUT_MS);
            options.getRaftOptions().setMaxElectionDelayMs(MAX_ELECTION_DELAY_MS);
        }
        return options;
    }

    private CompletableFuture<Boolean> append(final byte[] payload) {
        final Node started = node;
        if (started == null || !isLeader) {
            return CompletableFuture.failedFuture(new IOException("node " + id + " is not the leader"));
        }
        final CompletableFuture<Boolean> applied = new CompletableFuture<>();
        started.apply(new Task(ByteBuffer.wrap(payload), status -> {
            if (status.isOk()) {
                applied.complete(true);
            } else {
                applied.completeExceptionally(new IOException(status.toString()));
            }
        }));
        return applied;
    }

    private CompletableFuture<double[]> measure(final long[] arguments) {
        final CompletableFuture<double[]> reply = new CompletableFuture<>();
        new Thread(() -> {
                    try {
                        final CompareLoad.Figures figures =
                                new CompareLoad(this::append).run((int) arguments[0], arguments[1]);
                        reply.complete(new double[] {figures.appendsPerSecond(), figures.p50Ms(), figures.p99Ms()});
                    } catch (final IOException | InterruptedException e) {
                        reply.completeExceptionally(e);
                    }
                })
                .start();
        return reply;
    }

    @Override
    public void onApply(final Iterator entries) {
        for (; entries.hasNext(); entries.next()) {
            if (entries.done() != null) {
                entries.done().run(Status.OK());
            }
        }
    }

    @Override
    public void onLeaderStart(final long term) {
        isLeader = true;
        EmbeddingNodes.announceLeader(id);
    }

    @Override
    public void onLeaderStop(final Status status) {
        isLeader = false;
    }

    @Override
    public void onStartFollowing(final LeaderChangeContext change) {
        EmbeddingNodes.announceLeader(change.getLeaderId().getPort() - firstPort + 1);
    }

    private record Processor<T>(Class<T> type, Function<T, CompletableFuture<?>> handler) implements RpcProcessor<T> {
        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // The callback sends the failure.
        public void handleRequest(final RpcContext context, final T request) {
            handler.apply(request)
                    .whenComplete((reply, error) -> context.sendResponse(error == null ? reply : error.toString()));
        }

        @Override
        public String interest() {
            return type.getName();
        }

        /** No handler blocks, so it runs in the I/O thread, which saves a thread switch for each request. */
        @Override
        public Executor executor() {
            return Runnable::run;
        }
    }
}
