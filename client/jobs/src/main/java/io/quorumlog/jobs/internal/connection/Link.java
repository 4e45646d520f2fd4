package io.quorumlog.jobs.internal.connection;

import io.quorumlog.client.AccessException;
import io.quorumlog.client.JobConnections;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Retries;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.Replies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Sends commands to the leader. Only {@link #retry} repeats one that may have run, so callers see every lost reply. Thread-safe. */
public class Link {
    /** The longest pause, wait for a connection, and search for the leader. */
    private static final Duration LONGEST_PREPARATION = Duration.ofSeconds(7);

    private static final String BUSY = "TRYAGAIN all connections of this client wait for replies";
    private static final int PAGE = 1000;

    /** The outcome returns the attempt's result, or throws its failure. */
    private record Attempt<T>(Supplier<T> outcome, boolean mayRepeat) {}

    private final JobConnections connections;
    private final ConnectionLimit limit = new ConnectionLimit();
    private final Map<String, Patience> patienceByCommand = new ConcurrentHashMap<>();
    private final Duration idleTimeout;
    private final Duration timeout;
    private final AtomicLong answers = new AtomicLong();

    @SuppressWarnings("ThreadLocalUsage") // It must not affect the thread's calls to other clients.
    private final ThreadLocal<Boolean> mayRetry = ThreadLocal.withInitial(() -> true);

    @SuppressWarnings("ThreadLocalUsage") // The same applies here.
    private final ThreadLocal<Boolean> isForWorker = ThreadLocal.withInitial(() -> false);

    /** The receivers that keep the connections open. */
    private final Set<Object> users = new HashSet<>();

    private volatile boolean isClosed;
    private volatile boolean areConnectionsClosed;

    /** What a call reports if it gets no connection. In an outage, that is the error of the calls before it. */
    private volatile String busyReason = BUSY;

    public Link(final QuorumLogClient.Builder connection, final Duration timeout) {
        this.timeout = timeout;
        idleTimeout = Collections.min(List.of(timeout, Patience.USUAL));
        connections = connection.idleTimeout(idleTimeout).buildForJobs();
    }

    /** Returns a reply for each command, which may be an error. */
    public List<Reply> pipeline(final List<List<Object>> commands) {
        return send(kindOf(commands), commands);
    }

    /** Does the same for any number of short commands, with one round trip per thousand. It throws if a reply tells of an outage. */
    public List<Reply> callAll(final List<List<Object>> commands) {
        final List<Reply> replies = new ArrayList<>();
        while (replies.size() < commands.size()) {
            final int end = Math.min(commands.size(), replies.size() + PAGE);
            for (final Reply reply : pipeline(commands.subList(replies.size(), end))) {
                if (reply instanceof Reply.Failure failure && Errors.isRetriable(Errors.of(failure.text()))) {
                    throw Errors.of(failure.text());
                }
                replies.add(reply);
            }
        }
        return replies;
    }

    public Reply call(final Object... command) {
        return Replies.checked(pipeline(List.of(List.of(command))).get(0));
    }

    public List<Reply> transaction(final List<List<Object>> commands) {
        final List<List<Object>> all = new ArrayList<>(commands);
        all.add(0, List.of("MULTI"));
        all.add(List.of("EXEC"));
        final List<Reply> replies = send(kindOf(commands), all);
        replies.forEach(Replies::checked);
        return Replies.list(replies.get(replies.size() - 1));
    }

    /** Submissions share their requests with sends, and so have the same connections and patience. */
    private static String kindOf(final List<List<Object>> commands) {
        final String name = commands.get(0).get(0).toString();
        return name.equals("XJOBADD") ? "XADD" : name;
    }

    private static List<byte[][]> encode(final List<List<Object>> commands) {
        final List<byte[][]> encoded = new ArrayList<>();
        for (final List<Object> words : commands) {
            final byte[][] command = new byte[words.size()][];
            Arrays.setAll(command, i -> Fields.bytesOf(words.get(i)));
            encoded.add(command);
        }
        return encoded;
    }

    public void requireUsable() {
        if (isClosed && (areConnectionsClosed || !isForWorker.get())) {
            throw Errors.closed();
        }
        if (Thread.currentThread().isInterrupted()) {
            throw Errors.interrupted();
        }
    }

    /** Returns how long an attempt may wait for a connection, if its call has taken this long. It is negative after the timeout. */
    public Duration connectionWait(final Duration elapsed) {
        return Collections.min(List.of(idleTimeout, timeout.minus(elapsed)));
    }

    /** Returns the error of a call that gets no connection. */
    public JobsException busy() {
        return Errors.of(busyReason);
    }

    private List<Reply> send(final String name, final List<List<Object>> commands) {
        requireUsable();
        if (!limit.acquire(name, idleTimeout)) {
            throw busy();
        }
        try {
            return exchange(commands, patienceOf(name));
        } catch (UnavailableException e) {
            final String reason = "NOLEADER " + e.getMessage();
            busyReason = reason;
            throw Errors.of(reason, e);
        } catch (AccessException e) {
            throw Errors.of(JobsException.Kind.UNAUTHENTICATED, String.valueOf(e.getMessage()), e);
        } catch (QuorumLogException e) {
            throw Errors.of(String.valueOf(e.getMessage()), e);
        } finally {
            limit.release(name);
        }
    }

    private List<Reply> exchange(final List<List<Object>> commands, final Patience patience) {
        final Duration granted = patience.current();
        final long startNs = System.nanoTime();
        final List<Reply> replies = connections.send(encode(commands), granted.minus(Patience.USUAL));
        // UNCERTAIN stands in place of each reply that is missing at the end.
        final String error = replies.get(replies.size() - 1) instanceof Reply.Failure last ? last.text() : "";
        if (!error.startsWith("UNCERTAIN") && !error.startsWith("NOTLEADER") && !error.startsWith("NOLEADER")) {
            answers.incrementAndGet();
            busyReason = BUSY;
        }
        if (since(startNs).compareTo(Patience.USUAL) >= 0) {
            patience.onSlow(granted, error.endsWith("does not answer"));
        }
        return replies;
    }

    private Patience patienceOf(final String command) {
        return patienceByCommand.computeIfAbsent(command, _ -> new Patience());
    }

    /** The monotonic clock for {@link #isRepeatSafe} and for a worker's time limits. */
    public long nowNs() {
        return System.nanoTime();
    }

    /** The clock by which a worker tells how old a reply is. */
    public Moment now() {
        return new Moment(System.nanoTime(), System.currentTimeMillis());
    }

    /** Returns whether the next attempt to add a job ends before its stream may forget an ID that was first sent at that time. */
    public boolean isRepeatSafe(final long firstSentNs, final Duration remembered) {
        final Duration longestAttempt =
                LONGEST_PREPARATION.plus(patienceOf("XADD").current());
        return longestAttempt.plusNanos(nowNs() - firstSentNs).compareTo(remembered) < 0;
    }

    /** The number of requests that the cluster has answered. */
    public long answers() {
        return answers.get();
    }

    /** Repeats an attempt through an outage, until the timeout. */
    public <T> T retry(final Supplier<T> attempt) {
        return retry(attempt, failure -> true);
    }

    /** The same, with a listener that hears of each failure and may forbid another attempt. */
    public <T> T retry(final Supplier<T> attempt, final Predicate<JobsException> mayRepeat) {
        final CallTime time = CallTime.of(timeout, /* whileMoving= */ false);
        final Attempt<T> last = Retries.SPARING.run(time, () -> tryOnce(attempt, mayRepeat), Attempt::mayRepeat);
        if (last.mayRepeat() && time.isLeft()) {
            throw Errors.interrupted(); // Nothing else ends the repeats early.
        }
        return last.outcome().get();
    }

    private <T> Attempt<T> tryOnce(final Supplier<T> attempt, final Predicate<JobsException> mayRepeat) {
        try {
            final T result = attempt.get();
            return new Attempt<>(() -> result, /* mayRepeat= */ false);
        } catch (JobsException e) {
            final Supplier<T> failure = () -> {
                throw e;
            };
            return new Attempt<>(failure, mayRepeat.test(e) && Errors.isRetriable(e) && mayRetry.get());
        }
    }

    public void withoutRetries(final Runnable action) {
        final boolean before = mayRetry.get();
        mayRetry.set(false);
        try {
            action.run();
        } finally {
            mayRetry.set(before);
        }
    }

    public static Duration since(final long startNs) {
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    /** Runs a worker's own requests, which continue after {@link #close} while a receiver retains the link. */
    public <T> T forWorker(final Supplier<T> requests) {
        final boolean before = isForWorker.get();
        isForWorker.set(true);
        try {
            return requests.get();
        } finally {
            isForWorker.set(before);
        }
    }

    /** Does the same without a result. */
    public void runForWorker(final Runnable requests) {
        forWorker(() -> {
            requests.run();
            return true;
        });
    }

    public synchronized void retain(final Object user) {
        users.add(user);
    }

    public synchronized void release(final Object user) {
        users.remove(user);
        closeIfUnused();
    }

    public synchronized void close() {
        isClosed = true;
        closeIfUnused();
    }

    private void closeIfUnused() {
        if (isClosed && users.isEmpty()) {
            areConnectionsClosed = true;
            connections.close();
        }
    }
}
