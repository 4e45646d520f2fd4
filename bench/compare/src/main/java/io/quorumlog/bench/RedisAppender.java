package io.quorumlog.bench;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import io.netty.resolver.DefaultAddressResolverGroup;
import io.netty.util.HashedWheelTimer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Appends with XADD, and counts an entry as acknowledged when a replica has it. WAIT blocks its connection, so one WAIT
 * per entry would prevent pipelining. Instead, the entries that arrive during one WAIT share the next.
 */
@NullMarked
final class RedisAppender implements ComparedCluster.Client {
    static final int RECONNECT_MS = 10;

    private static final byte[] STREAM = ComparedRedis.LOG.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] FIELD = {'p'};
    private static final long NO_TIMEOUT = 0;

    /** Lettuce's own timer ticks only every 100 ms, which would delay each reconnect. */
    private final HashedWheelTimer timer = new HashedWheelTimer(RECONNECT_MS, TimeUnit.MILLISECONDS);

    private final ClientResources resources = ClientResources.builder()
            .timer(timer)
            // The default resolver opens UDP ports on all interfaces.
            .addressResolverGroup(DefaultAddressResolverGroup.INSTANCE)
            .reconnectDelay(Delay.constant(Duration.ofMillis(RECONNECT_MS)))
            .build();
    private final RedisClient client = RedisClient.create(resources);
    private final StatefulRedisConnection<byte[], byte[]> connection;

    private CompletableFuture<Void> nextWait = new CompletableFuture<>();
    private boolean hasUnsent;
    private boolean isWaiting;

    RedisAppender(final List<InetSocketAddress> sentinels) {
        final RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(ComparedRedis.LOG);
        sentinels.forEach(sentinel -> uri.withSentinel(sentinel.getAddress().getHostAddress(), sentinel.getPort()));
        client.setOptions(ClientOptions.builder()
                .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
                .build());
        connection = client.connect(ByteArrayCodec.INSTANCE, uri.build());
        connection.setAutoFlushCommands(false);
    }

    @Override
    public synchronized CompletableFuture<?> append(final byte[] payload) {
        final CompletableFuture<?> replicated = connection
                .async()
                .xadd(STREAM, Map.of(FIELD, payload))
                .toCompletableFuture()
                .thenCombine(nextWait, (id, confirmed) -> id);
        hasUnsent = true;
        if (!isWaiting) {
            sendBatch();
        }
        return replicated;
    }

    private synchronized void sendBatch() {
        isWaiting = hasUnsent;
        if (!hasUnsent) {
            return;
        }
        hasUnsent = false;
        final CompletableFuture<Void> wait = nextWait;
        nextWait = new CompletableFuture<>();
        connection.async().waitForReplication(1, NO_TIMEOUT).whenComplete((replicas, error) -> {
            sendBatch();
            if (error == null) {
                wait.complete(null);
            } else {
                wait.completeExceptionally(error);
            }
        });
        connection.flushCommands();
    }

    @Override
    public void close() {
        client.shutdown();
        resources.shutdown().awaitUninterruptibly();
        timer.stop();
    }
}
