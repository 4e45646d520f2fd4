package io.quorumlog.bench;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.NullMarked;

/**
 * A session of an Aeron cluster. {@link AeronCluster} is not thread-safe, so one thread sends the messages and polls
 * for the replies. It also runs the client's media driver, which saves a thread switch in each direction.
 */
@NullMarked
final class AeronClient implements ComparedCluster.Client, EgressListener {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    @SuppressWarnings("ArrayRecordComponent") // No append is compared with another.
    private record Append(byte[] payload, CompletableFuture<Void> acknowledged) {}

    private final Queue<Append> unsent = new ConcurrentLinkedQueue<>();
    private final Long2ObjectHashMap<Append> sent = new Long2ObjectHashMap<>();
    private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
    private final IdleStrategy idleStrategy = new AeronIdleStrategy(() -> false);
    private final Thread thread = new Thread(this::run, "aeron-client");
    private final MediaDriver driver;
    private final Aeron aeron;
    private final AeronCluster cluster;
    private long nextNumber;
    private volatile boolean isClosing;

    AeronClient(final AeronLayout layout) {
        driver = MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(layout.driverDirectory("client"))
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.INVOKER));
        aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driver.sharedAgentInvoker()));
        cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeron(aeron)
                .agentInvoker(driver.sharedAgentInvoker())
                .ingressChannel(AeronLayout.INGRESS)
                .ingressEndpoints(layout.ingressEndpoints())
                .egressChannel(AeronLayout.ANY_PORT + "|term-length=4m")
                .egressListener(this)
                .messageTimeoutNs(TIMEOUT_NS)
                .newLeaderTimeoutNs(TIMEOUT_NS));
        thread.start();
    }

    @Override
    public CompletableFuture<?> append(final byte[] payload) {
        final Append append = new Append(payload, new CompletableFuture<>());
        unsent.add(append);
        LockSupport.unpark(thread);
        return append.acknowledged();
    }

    private void run() {
        while (!isClosing) {
            idleStrategy.idle(send() + runAgents() + cluster.pollEgress());
        }
        // The nodes sleep only once the driver has told them that the session is closed.
        cluster.close();
        while (runAgents() > 0) {
            Thread.onSpinWait();
        }
    }

    private int runAgents() {
        return driver.sharedAgentInvoker().invoke()
                + aeron.conductorAgentInvoker().invoke();
    }

    /** A message's number replaces the start of its payload, so that all systems store as many bytes. */
    private int send() {
        int count = 0;
        for (Append next = unsent.peek(); next != null; next = unsent.peek()) {
            message.putBytes(0, next.payload());
            message.putLong(0, nextNumber);
            if (cluster.offer(message, 0, next.payload().length) < 0) {
                break;
            }
            sent.put(nextNumber++, unsent.remove());
            count++;
        }
        return count;
    }

    @Override
    public void onMessage(
            final long sessionId,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header) {
        final Append append = sent.remove(buffer.getLong(offset));
        if (append != null) {
            append.acknowledged().complete(null);
        }
    }

    /** Aeron does not send messages again that the old leader may have lost. */
    @Override
    public void onNewLeader(final long sessionId, final long termId, final int leaderId, final String endpoints) {
        sent.values().forEach(append -> append.acknowledged().completeExceptionally(new IOException("a new leader")));
        sent.clear();
    }

    @Override
    public void close() {
        isClosing = true;
        try {
            thread.join();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        CloseHelper.closeAll(aeron, driver);
    }
}
