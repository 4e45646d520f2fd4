package io.quorumlog.client;

import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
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
import java.util.function.Supplier;

/**
 * Appends, many in flight on one connection to the leader, on a thread of its own.
 *
 * <p>Each append completes by its deadline. An append with a writer keeps its sequence number and is sent again, in
 * order, until a leader gives a definite answer. If its link gives no sign of life for a second, the link is dropped.
 * It is dropped earlier if the {@link LeaderWatch} finds that another node leads.
 *
 * <p>A plain append is sent again only if it certainly did not happen: it never left this process as a whole, or its
 * node answered NOTLEADER or NOLEADER. Without a reply it is uncertain. So its silent or deposed link is only retired, and
 * the appends in flight go on waiting for their replies.
 *
 * <p>Appends go to a new link only when the retired links are done, silent or deposed, which keeps their order. The search for a
 * leader blocks, so it has a thread of its own while it lasts.
 */
final class AppendPipeline implements Runnable {
    private static final long PAUSE_NS = 20_000_000; // between two searches, while a leader takes no appends yet
    private static final long REFUSED_PAUSE_NS = 200_000_000; // for programs that go on appending all the same
    private static final long WATCH_PAUSE_NS = 10_000_000; // between two looks at the watch, while a reply is overdue
    private static final long LONGEST_WAIT_MS = 60_000;
    private static final long LONGEST_CLOSE_MS = 1_000;
    private static final long LONGEST_END_NS = 100_000_000; // for the reply to WRITEREND
    private static final long LONGEST_SILENCE_NS = 64 * AppendLink.SILENCE_NS;
    private static final String CLOSED = "the client is closed";
    private static final Logger LOG = System.getLogger(QuorumLogClient.class.getName());

    private final LeaderFinder finder;
    private final Cluster cluster;
    private final CallTime line; // moves on whenever bytes of any append do
    private final InflightRoom room;
    private final Writer writer; // null: appends are always plain
    private final CallResults results;
    private final Selector selector;
    private final Thread thread;
    private final Queue<AppendCall> submitted = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean waitsUnwoken = new AtomicBoolean(); // whether the thread waits, and was not woken yet
    private volatile boolean closing;
    private volatile long closedByNs; // when closing: until when appends under way may still finish
    private volatile String endReason; // set before the thread looks at submitted for the last time

    // Used by the thread alone:
    private final Deque<AppendCall> returned = new ArrayDeque<>(); // to be sent again; older than all waiting
    private final Deque<AppendCall> waiting = new ArrayDeque<>();
    private final Sequencer sequencer;
    private long silenceNs = AppendLink.SILENCE_NS; // doubles with each silent link, so that a slow leader can answer
    private AppendLink link; // to the leader, or null
    private final List<AppendLink> retired = new ArrayList<>();
    private AppendLink reading; // whose replies are being taken
    private CompletableFuture<NodeConnection> search; // or null
    private long searchAgainAtNs;
    private final Consumer<SelectionKey> onReady = this::onReady;
    private final BiConsumer<AppendCall, Reply> onReply = this::onReply;
    private final Consumer<AppendCall> onLost = this::onLost;

    AppendPipeline(LeaderFinder finder, CallTime callTime, long maxInflightBytes, Writer writer) throws IOException {
        this.finder = finder;
        this.cluster = finder.cluster();
        this.line = callTime.begin(0);
        this.room = new InflightRoom(maxInflightBytes, line);
        this.writer = writer;
        this.results = new CallResults(room, writer);
        this.sequencer = new Sequencer(waiting, writer, results);
        this.selector = Selector.open();
        this.searchAgainAtNs = System.nanoTime();
        this.thread = new LibraryThread("quorumlog-client", this, this);
        this.thread.start();
    }

    /**
     * Takes over a call.
     *
     * @param batch null unless the kind is {@code BATCH}.
     * @param number the caller's sequence number, or 0.
     * @throws UnavailableException if there is no room for it by its deadline. On the pipeline's own thread it is
     *     thrown at once, because the wait would never end.
     */
    CompletableFuture<Long> submit(AppendCall.Kind kind, byte[] frame, Batch batch, long number) {
        long deadlineNs = System.nanoTime() + line.timeoutNs();
        AppendCall call = new AppendCall(kind, frame, batch, number, deadlineNs, new GuardedFuture<>(this));
        room.take(frame.length, call.deadlineNs, !isOwnThread());
        submitted.add(call);
        if (endReason != null && submitted.remove(call)) {
            fail(call, new UnavailableException(endReason));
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
        room.close(CLOSED);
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
        String end = CLOSED;
        try {
            while (!closing || isUnderWay() && closedByNs - System.nanoTime() > 0) {
                awaitSockets();
                doCycle(System.nanoTime());
            }
            endWriter();
        } catch (IOException | RuntimeException | Error e) {
            end = "the client has failed: " + e;
            Failures.log("the client can't append any more, so create a new one; its I/O thread has failed", e);
        } finally {
            end(end);
        }
    }

    /** Frees an unnamed writer's row if that is quick. The row stays if an outcome may still be looked up in it. */
    private void endWriter() throws IOException {
        boolean isDone = writer != null && !writer.isNamed() && writer.id() != 0 && !results.isAnyUncertain();
        if (!isDone || link == null || !link.isIdle() || isUnderWay()) {
            return;
        }
        closedByNs = Deadlines.earlier(closedByNs, System.nanoTime() + LONGEST_END_NS);
        link.send(AppendCall.control(Requests.of("WRITEREND", Long.toString(writer.id()))), System.nanoTime());
        while (link != null && !link.isIdle() && closedByNs - System.nanoTime() > 0) {
            selector.select(onReady, waitMs());
        }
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
        String stopped = cluster.survivor().reason();
        if (stopped != null) {
            failWaiting(() -> new HistoryChangedException(stopped));
        }
        if (writer != null && writer.isReplaced()) {
            failWaiting(() -> new WriterReplacedException(writer.name()));
        }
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
            if (!old.isSilent(nowNs) && !old.isDeposed()) {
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
            writing.write(sequencer, nowNs);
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
                ready.write(null, System.nanoTime());
            }
        } catch (IOException e) {
            onBroken(ready, e);
        }
    }

    private void onReply(AppendCall call, Reply reply) {
        if (call.isControl()) {
            onControlReply(call, reply);
        } else if (reply instanceof Reply.Number index) {
            silenceNs = AppendLink.SILENCE_NS;
            sequencer.onAccepted(call);
            results.complete(call, index.value());
        } else if (reply instanceof Reply.Failure failure) {
            onFailure(call, failure);
        } else {
            fail(call, new UncertainException("unexpected reply to an append: expected an index"));
        }
    }

    private void onControlReply(AppendCall call, Reply reply) {
        if (reading != link || call.frame != writer.registration()) {
            return;
        }
        if (Replies.needsAnotherLeader(reply) || Replies.isUncertain(reply)) {
            leaveLeader((Reply.Failure) reply);
            return;
        }
        sequencer.onRegistration(reply);
        if (Replies.isLoggedOut(reply)) {
            retireLink();
        }
    }

    private void onFailure(AppendCall call, Reply.Failure failure) {
        boolean hasWriter = call.writerId != 0;
        if (Replies.needsAnotherLeader(failure) || hasWriter && Replies.isUncertain(failure)) {
            call.mayBeStored |= Replies.isUncertain(failure);
            leaveLeader(failure);
            returned.add(call);
        } else if (hasWriter && failure.code().equals("EXPIRED")) {
            writer.onExpired(call.writerId);
            leaveLeader(failure); // All appends in flight come back before any is sent under a new writer.
            returned.add(call);
        } else if (hasWriter && failure.code().equals("SKIPPED")) {
            onSkipped(call, failure);
        } else if (call.mayBeStored && !writer.isNamed() && failure.code().equals("OOM")) {
            sequencer.giveUp(call, failure);
            returned.add(call);
        } else if (hasWriter && failure.code().equals("TRIMMED")) {
            fail(call, new UncertainException("the record of number " + call.number + " has been trimmed"));
        } else if (failure.code().equals("CONFLICT")) {
            results.reject(call, Replies.exception(failure)); // A repeat is recognized before its condition is checked.
        } else {
            fail(call, call.batch == null ? Replies.exception(failure) : Replies.batchException(failure));
            if (Replies.isLoggedOut(failure) && reading == link) {
                retireLink();
            }
        }
    }

    /** The number is not in the log and never will be. Typically a rejection was lost with its connection. */
    private void onSkipped(AppendCall call, Reply.Failure failure) {
        Reply.Failure noRoom = sequencer.reasonForGivingUp(call);
        if (noRoom != null) {
            results.reject(call, Replies.exception(noRoom));
        } else if (writer.isNamed()) {
            writer.onSettled(call.number);
            results.reject(call, new ServerErrorException(failure.text()));
        } else {
            call.writerId = 0;
            call.mayBeStored = false;
            waiting.add(call); // Its new number must follow all that are taken.
        }
    }

    private void leaveLeader(Reply.Failure failure) {
        if (reading == link) { // else the link has been replaced, and its answer is old
            cluster.leaderIs(Replies.isNotLeader(failure) ? Replies.leaderAddress(failure) : null);
            retireLink();
            searchAgainAtNs = System.nanoTime() + PAUSE_NS;
        }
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
            cluster.onFailure(broken.address(), LeaderFinder.inWords(e));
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
        if (call.writerId == 0) {
            fail(call, new UncertainException("the connection to the leader broke before it answered"));
        } else {
            call.mayBeStored = true;
            returned.add(call);
        }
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
            AppendCall call = unsent.poll();
            String what = call.kind == AppendCall.Kind.LAST_APPENDED
                    ? "answered"
                    : call.mayBeStored ? "confirmed the append" : "accepted the append";
            fail(call, new UnavailableException("no leader " + what + " in time" + cluster.because()));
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
        if (link != null) {
            leaveIfDeposed(nowNs);
        }
        if (link != null && link.isSilent(nowNs)) {
            if (link.isProbing() || link.isRepeatable()) {
                if (!link.isProbing()) {
                    silenceNs = Math.min(2 * silenceNs, LONGEST_SILENCE_NS);
                }
                cluster.onFailure(link.address(), "does not answer");
                drop(link);
            } else if (hasWaiting() || !link.isAwaited()) {
                cluster.leaderIs(null);
                retireLink();
            }
        }
        for (int i = retired.size() - 1; i >= 0; i--) {
            AppendLink old = retired.get(i);
            if (old.isIdle() || !old.isAwaited() || old.isRepeatable() && old.isSilent(nowNs)) {
                drop(old);
            }
        }
    }

    private void leaveIfDeposed(long nowNs) {
        link.checkLeader(finder.watch(), nowNs);
        if (link.isDeposed() && link.canBeGivenUp()) {
            drop(link);
        } else if (link.isDeposed()) {
            retireLink(); // Its node may still confirm or refuse the plain appends in flight.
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
        if (link != null && !link.isIdle()) {
            waitNs = Math.min(waitNs, Math.max(WATCH_PAUSE_NS, link.overdueAtNs() - nowNs));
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
        AppendLink found = new AppendLink(connection, line, silenceNs, cluster.patienceNs(connection.address()));
        try {
            connection.moveTo(selector, found);
            link = found;
            sequencer.onNewLink();
        } catch (IOException e) {
            cluster.onFailure(connection.address(), LeaderFinder.inWords(e));
            connection.close();
        }
    }

    /** Ends all appends that wait, because the nodes refuse this client. */
    private void refuse(String reason) {
        searchAgainAtNs = System.nanoTime() + REFUSED_PAUSE_NS;
        failWaiting(() -> new AccessException(reason));
    }

    private void failWaiting(Supplier<QuorumLogException> reason) {
        for (Deque<AppendCall> unsent : List.of(returned, waiting)) {
            while (!unsent.isEmpty()) {
                fail(unsent.poll(), reason.get());
            }
        }
    }

    // Ends.

    private void fail(AppendCall call, QuorumLogException e) {
        results.fail(call, e);
    }

    private void end(String reason) {
        closing = true;
        room.close(reason);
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
        endReason = reason; // From now on submit() takes out what it adds.
        for (AppendCall call = submitted.poll(); call != null; call = submitted.poll()) {
            returned.add(call);
        }
        int repeats = 0;
        for (AppendCall call : returned) {
            repeats += call.mayBeStored ? 1 : 0;
            fail(call, new UnavailableException(reason));
        }
        if (!inFlight.isEmpty() || !returned.isEmpty()) { // The caller may not look at the futures any more.
            LOG.log(
                    Level.WARNING,
                    "{0}: {1} appends were not sent, and {2} may or may not be in the log",
                    reason,
                    returned.size() - repeats,
                    inFlight.size() + repeats);
        }
        try {
            selector.close();
        } catch (IOException e) {
            // nothing is registered any more
        }
    }
}
