package io.quorumlog.client;

import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Appends, many in flight on one connection to the leader, on a thread of its own.
 *
 * <p>Each append completes by its deadline. It is sent again only if it certainly did not happen: it never left this
 * process as a whole, or its node answered NOTLEADER or NOLEADER. Once its last byte was handed to the socket, only a
 * reply tells what became of it. Without a reply it is uncertain.
 *
 * <p>A link whose node gives no sign of life for a second is retired, and the pipeline looks for a leader. The appends
 * in flight go on waiting for their replies. Others go to a new link only when the retired links are done or silent. So
 * their order is kept as long as no node is dead. The search blocks, so it has a thread of its own while it lasts.
 */
final class AppendPipeline implements Runnable {
    private static final long PAUSE_NS = 20_000_000; // between two searches, while a leader takes no appends yet
    private static final long REFUSED_PAUSE_NS = 200_000_000; // for programs that go on appending all the same
    private static final long LONGEST_WAIT_MS = 60_000;
    private static final long LONGEST_CLOSE_MS = 1_000;
    private static final Logger LOG = System.getLogger(QuorumLogClient.class.getName());
    private static final Deque<AppendCall> NOTHING = new ArrayDeque<>(0);

    private final LeaderFinder finder;
    private final CallTime line; // moves on whenever bytes of any append do
    private final InflightRoom room;
    private final Selector selector;
    private final Thread thread;
    private final Queue<AppendCall> submitted = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean waitsUnwoken = new AtomicBoolean(); // whether the thread waits, and was not woken yet
    private volatile boolean closing;
    private volatile long closedByNs; // when closing: until when appends under way may still finish
    private volatile boolean ended; // set before the thread looks at submitted for the last time

    // Used by the thread alone:
    private final Deque<AppendCall> returned = new ArrayDeque<>(); // certainly not happened; older than all waiting
    private final Deque<AppendCall> waiting = new ArrayDeque<>();
    private AppendLink link; // to the leader, or null
    private final List<AppendLink> retired = new ArrayList<>();
    private AppendLink reading; // whose replies are being taken
    private CompletableFuture<NodeConnection> search; // or null
    private long searchAgainAtNs;
    private final Consumer<SelectionKey> onReady = this::onReady;
    private final BiConsumer<AppendCall, Reply> onReply = this::onReply;
    private final Consumer<AppendCall> onLost = this::onLost;

    AppendPipeline(LeaderFinder finder, CallTime callTime, long maxInflightBytes) throws IOException {
        this.finder = finder;
        this.line = callTime.begin(0);
        this.room = new InflightRoom(maxInflightBytes, line);
        this.selector = Selector.open();
        this.searchAgainAtNs = System.nanoTime();
        this.thread = new Thread(this, "quorumlog-client");
        this.thread.setDaemon(true);
        this.thread.start();
    }

    /**
     * Takes over an append.
     *
     * @throws UnavailableException if there is no room for it by its deadline. On the pipeline's own thread it is
     *     thrown at once, because the wait would never end.
     */
    CompletableFuture<Long> submit(byte[] frame) {
        AppendCall call = new AppendCall(frame, System.nanoTime() + line.timeoutNs());
        room.take(frame.length, call.deadlineNs, !isOwnThread());
        submitted.add(call);
        if (ended && submitted.remove(call)) {
            fail(call, new UnavailableException("the client is closed"));
        }
        wakeUp();
        return call.result;
    }

    boolean isOwnThread() {
        return Thread.currentThread() == thread;
    }

    /**
     * Takes no more appends, and ends the thread when all are answered, or after a moment. Then appends that were not
     * sent fail, and those in flight are uncertain.
     */
    void close() {
        room.close();
        if (!closing) {
            closedByNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LONGEST_CLOSE_MS * 9 / 10);
            closing = true;
        }
        selector.wakeup();
        if (!isOwnThread()) {
            try {
                thread.join(LONGEST_CLOSE_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void wakeUp() {
        if (waitsUnwoken.get() && waitsUnwoken.compareAndSet(true, false)) {
            selector.wakeup();
        }
    }

    @Override
    public void run() {
        String end = "the client is closed";
        try {
            while (!closing || isUnderWay() && closedByNs - System.nanoTime() > 0) {
                awaitSockets();
                doCycle(System.nanoTime());
            }
        } catch (IOException | RuntimeException | Error e) {
            end = "the client has failed: " + e;
        }
        end(end);
    }

    /** Whether a caller still waits for an append. */
    private boolean isUnderWay() {
        return !submitted.isEmpty()
                || hasWaiting()
                || link != null && link.isAwaited()
                || retired.stream().anyMatch(AppendLink::isAwaited);
    }

    private void awaitSockets() throws IOException {
        waitsUnwoken.set(true); // Before submitted is read: an append that comes later wakes the selector.
        if (submitted.isEmpty()) {
            selector.select(onReady, waitMs());
            waitsUnwoken.set(false);
        } else {
            waitsUnwoken.set(false);
            selector.selectNow(onReady);
        }
    }

    private void doCycle(long nowNs) {
        for (AppendCall call = submitted.poll(); call != null; call = submitted.poll()) {
            waiting.add(call);
        }
        takeFound();
        expire(nowNs);
        tendLinks(nowNs);
        if (link == null && hasWaiting() && search == null && searchAgainAtNs - nowNs <= 0) {
            searchLeader();
        }
        if (link != null && mayWrite(nowNs)) {
            write(nowNs);
        }
    }

    private boolean hasWaiting() {
        return !returned.isEmpty() || !waiting.isEmpty();
    }

    /** False while an older append may still come back from a link that is alive: newer ones would overtake it. */
    private boolean mayWrite(long nowNs) {
        for (AppendLink old : retired) {
            if (!old.isSilent(nowNs)) {
                return false;
            }
        }
        return true;
    }

    private void write(long nowNs) {
        AppendLink writing = link;
        try {
            while (!returned.isEmpty()) {
                waiting.addFirst(returned.pollLast());
            }
            writing.write(waiting, nowNs);
        } catch (IOException e) {
            onBroken(writing, e);
        }
    }

    // Sockets.

    private void onReady(SelectionKey key) {
        waitsUnwoken.set(false); // The wait is over. What callbacks submit from now on is seen without a wake-up.
        AppendLink ready = (AppendLink) key.attachment();
        if (!key.isValid()) {
            return;
        }
        try {
            if (key.isReadable()) {
                reading = ready;
                ready.read(onReply);
            }
            if (key.isValid() && key.isWritable()) {
                ready.write(NOTHING, System.nanoTime());
            }
        } catch (IOException e) {
            onBroken(ready, e);
        }
    }

    private void onReply(AppendCall call, Reply reply) {
        if (reply instanceof Reply.Number index) {
            complete(call, index.value());
        } else if (reply instanceof Reply.Failure failure) {
            onFailure(call, failure);
        } else {
            fail(call, new UncertainException("unexpected reply to an append: expected an index"));
        }
    }

    private void onFailure(AppendCall call, Reply.Failure failure) {
        if (!Replies.isNotLeader(failure) && !Replies.isNoLeader(failure)) {
            fail(call, Replies.exception(failure));
            if (Replies.isLoggedOut(failure) && reading == link) {
                retireLink();
            }
            return;
        }
        if (reading == link) { // else the link has been replaced, and its answer is old
            finder.leaderIs(Replies.isNotLeader(failure) ? Replies.leaderAddress(failure) : null);
            retireLink();
            searchAgainAtNs = System.nanoTime() + PAUSE_NS;
        }
        returned.add(call);
    }

    private void retireLink() {
        if (link != null) {
            link.retire();
            retired.add(link);
            link = null;
        }
    }

    private void onBroken(AppendLink broken, IOException e) {
        if (broken == link || retired.contains(broken)) {
            finder.suspect(broken.address(), e);
            drop(broken);
        }
    }

    private void drop(AppendLink dropped) {
        if (dropped == link) {
            link = null;
        } else {
            retired.remove(dropped);
        }
        dropped.close(onLost, returned);
    }

    private void onLost(AppendCall call) {
        fail(call, new UncertainException("the connection to the leader broke before it answered"));
    }

    // Time.

    private void expire(long nowNs) {
        expire(returned, nowNs);
        expire(waiting, nowNs);
        if (link != null) {
            expire(link, nowNs);
        }
        for (AppendLink old : retired) {
            expire(old, nowNs);
        }
    }

    private void expire(Deque<AppendCall> unsent, long nowNs) {
        while (!unsent.isEmpty() && endNs(unsent.peek()) - nowNs <= 0) {
            fail(unsent.poll(), new UnavailableException("no leader accepted the append in time" + finder.because()));
        }
    }

    /** When an append that was not sent is given up. */
    private long endNs(AppendCall unsent) {
        return line.endNs(unsent.deadlineNs);
    }

    private void expire(AppendLink sent, long nowNs) {
        for (AppendCall call = sent.expire(nowNs); call != null; call = sent.expire(nowNs)) {
            fail(call, new UncertainException("no answer from " + sent.address() + " in time"));
        }
    }

    private void tendLinks(long nowNs) {
        if (link != null && link.isSilent(nowNs)) {
            if (link.isProbing()) {
                finder.suspect(link.address(), "does not answer");
                drop(link);
            } else if (hasWaiting() || !link.isAwaited()) {
                finder.leaderIs(null);
                retireLink();
            }
        }
        for (int i = retired.size() - 1; i >= 0; i--) {
            AppendLink old = retired.get(i);
            if (old.isIdle() || !old.isAwaited()) {
                drop(old);
            }
        }
    }

    private long waitMs() {
        long nowNs = System.nanoTime();
        long waitNs = LONGEST_WAIT_MS * 1_000_000;
        if (hasWaiting()) {
            AppendCall oldest = returned.isEmpty() ? waiting.peek() : returned.peek();
            waitNs = Math.min(waitNs, endNs(oldest) - nowNs);
            if (link == null && search == null) {
                waitNs = Math.min(waitNs, searchAgainAtNs - nowNs);
            }
        }
        if (link != null) {
            waitNs = Math.min(waitNs, linkWaitNs(link, nowNs));
        }
        for (AppendLink old : retired) {
            waitNs = Math.min(waitNs, linkWaitNs(old, nowNs));
        }
        if (closing) {
            waitNs = Math.min(waitNs, closedByNs - nowNs);
        }
        return Math.max(1, waitNs / 1_000_000 + 1);
    }

    private static long linkWaitNs(AppendLink link, long nowNs) {
        long waitNs = Long.MAX_VALUE;
        if (link.isAwaited()) {
            waitNs = link.nextDeadlineNs() - nowNs;
        }
        if (!link.isIdle() && !link.isSilent(nowNs)) {
            waitNs = Math.min(waitNs, link.silentAtNs() - nowNs);
        }
        return waitNs;
    }

    // Search.

    private void searchLeader() {
        AppendCall oldest = returned.isEmpty() ? waiting.peek() : returned.peek();
        search = Search.start(() -> finder.connectToLeader(CallTime.until(endNs(oldest))));
        search.whenComplete((connection, trouble) -> selector.wakeup());
    }

    private void takeFound() {
        if (search == null || !search.isDone()) {
            return;
        }
        CompletableFuture<NodeConnection> done = search;
        search = null;
        if (done.isCompletedExceptionally()) {
            // Appends that wait expire with the finder's reasons, or cause another search, unless that is of no use.
            if (done.handle((none, trouble) -> trouble).join() instanceof AccessException refusal) {
                refuse(refusal.getMessage());
            }
            return;
        }
        NodeConnection connection = done.join();
        AppendLink found = new AppendLink(connection, line);
        try {
            connection.moveTo(selector, found);
            link = found;
        } catch (IOException e) {
            finder.suspect(connection.address(), e);
            connection.close();
        }
    }

    /** Ends all appends that wait, because the nodes refuse this client. */
    private void refuse(String reason) {
        searchAgainAtNs = System.nanoTime() + REFUSED_PAUSE_NS;
        for (Deque<AppendCall> unsent : List.of(returned, waiting)) {
            while (!unsent.isEmpty()) {
                fail(unsent.poll(), new AccessException(reason));
            }
        }
    }

    // Ends.

    private void complete(AppendCall call, long index) {
        room.giveBack(call.frame.length);
        call.result.complete(index);
    }

    private void fail(AppendCall call, QuorumLogException e) {
        room.giveBack(call.frame.length);
        call.result.completeExceptionally(e);
    }

    private void end(String reason) {
        closing = true;
        room.close();
        retireLink();
        List<AppendCall> inFlight = new ArrayList<>();
        for (AppendLink old : retired) {
            old.close(inFlight::add, returned);
        }
        for (AppendCall call : inFlight) {
            fail(call, new UncertainException(reason + " before the leader answered"));
        }
        if (search != null) {
            Search.giveUp(search);
        }
        returned.addAll(waiting);
        ended = true; // From now on submit() takes out what it adds.
        for (AppendCall call = submitted.poll(); call != null; call = submitted.poll()) {
            returned.add(call);
        }
        for (AppendCall call : returned) {
            fail(call, new UnavailableException(reason));
        }
        if (!inFlight.isEmpty() || !returned.isEmpty()) { // The caller may not look at the futures any more.
            LOG.log(
                    Level.WARNING,
                    "{0}: {1} appends were not sent, and {2} may or may not be in the log",
                    reason,
                    returned.size(),
                    inFlight.size());
        }
        try {
            selector.close();
        } catch (IOException e) {
            // nothing is registered any more
        }
    }
}
