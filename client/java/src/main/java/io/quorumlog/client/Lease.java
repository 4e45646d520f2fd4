package io.quorumlog.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Retries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One period in which this process holds an {@link Election}. A lost lease never returns.
 *
 * <p>Its writes are <em>fenced</em>: whatever the clocks do, the cluster refuses them once the lease is released or has a successor. They
 * continue through failovers and lost replies without duplicates. They throw an {@link UncertainException} if the outcome is unknown at
 * the timeout or after an interrupt. After any other {@link QuorumLogException}, nothing was written. It is thread-safe.
 */
@NullMarked
@SuppressWarnings("exports") // Applications need not have the annotations.
public final class Lease {
    /** The commands after one of these would run without the fence. */
    private static final Set<String> TRANSACTION_CONTROL = Set.of("MULTI", "EXEC", "DISCARD", "RESET", "QUIT");

    private final StreamLink link;
    private final ElectionStreams streams;
    private final long token;
    private final LeaseState state;
    private final Thread workThread;

    /** One write runs at a time, because only the last one's ID is stored. */
    private final ReentrantLock writing = new ReentrantLock(true);

    private long writes;

    Lease(
            final StreamLink link,
            final ElectionStreams streams,
            final long token,
            final LeaseState state,
            final Thread workThread) {
        this.link = link;
        this.streams = streams;
        this.token = token;
        this.state = state;
        this.workThread = workThread;
    }

    /** Returns the fencing token, which exceeds that of every earlier lease of this election. Other systems can check it. */
    public long token() {
        return token;
    }

    /** Returns whether the work may go on. That is true in at most one process, if monotonic clocks run within 20% of each other. */
    public boolean isHeld() {
        return state.isHeld();
    }

    /**
     * Returns how long this process can trust the lease without another renewal, or zero once it is lost. Unlike {@link #isHeld}, it is not
     * affected by closing. No successor starts until a fifth of the lease after that time.
     */
    public Duration remaining() {
        return state.remaining();
    }

    /** Returns once the lease is lost or the election is closed. It clears the work's interrupt, so that its cleanup can block. */
    public void awaitLoss() {
        final boolean wasInterrupted = state.awaitRevocation();
        if (Thread.currentThread().equals(workThread)) {
            Thread.interrupted();
        } else if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Adds a message to a stream, like XADD.
     *
     * @param fields at least one field; each value is text, a number or a byte array
     * @throws LeaseLostException if the lease is lost
     */
    public void add(final String stream, final Map<String, ?> fields) {
        if (fields.isEmpty()) {
            throw new IllegalArgumentException("a message needs at least one field");
        }
        final List<Object> command = new ArrayList<>(List.of("XADD", stream, "*"));
        fields.forEach((name, value) -> command.addAll(List.of(name, checkedValue(name, value))));
        write(List.of(command));
    }

    private static Object checkedValue(final String field, final @Nullable Object value) {
        if (value instanceof CharSequence || value instanceof Number || value instanceof byte[]) {
            return value;
        }
        final String type = value == null ? "null" : "a " + value.getClass().getName();
        throw new IllegalArgumentException(
                "the field '" + field + "' is " + type + ", but must be text, a number or a byte array");
    }

    /**
     * Appends an entry to the plain log.
     *
     * @throws LeaseLostException if the lease is lost
     */
    public void append(final byte[] payload) {
        write(List.of(List.of("APPEND", payload)));
    }

    /**
     * Runs all commands, or none if one of them fails.
     *
     * @param commands each is a command's name, followed by its arguments
     * @throws LeaseLostException if the lease is lost
     */
    public void transaction(final List<byte[][]> commands) {
        write(commands.stream().map(Lease::checkedCommand).toList());
    }

    private static List<Object> checkedCommand(final byte[][] words) {
        if (words.length == 0) {
            throw new IllegalArgumentException("a command needs a name");
        }
        final String name = new String(words[0], ISO_8859_1).toUpperCase(Locale.ROOT);
        if (TRANSACTION_CONTROL.contains(name)) {
            throw new IllegalArgumentException(name + " is not allowed, because the commands run in one transaction");
        }
        return List.copyOf(Arrays.asList(words));
    }

    private void write(final List<List<Object>> commands) {
        final long endNs = link.deadlineNs();
        checkNotLost();
        try {
            if (!writing.tryLock(endNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new UnavailableException("earlier writes have taken the whole timeout, so nothing was written");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            checkNotLost();
            throw new UnavailableException("interrupted, so nothing was written");
        }
        try {
            writes++;
            send(new StreamId(token, writes), commands, endNs);
        } finally {
            writing.unlock();
        }
    }

    private void send(final StreamId id, final List<List<Object>> commands, final long endNs) {
        final Supplier<ReplyError> whileHeld = () -> {
            checkNotLost();
            return attempt(id, commands, endNs);
        };
        final ReplyError error =
                Retries.BRISK.run(CallTime.until(endNs), whileHeld, last -> last.isTransient() && !last.isUncertain());
        if (error.isUncertain()) {
            resolve(id, commands, error, endNs);
        } else if (error.exists()) {
            checkNotLost();
            throw error.toException();
        }
    }

    /** Returns if a write whose reply was lost has happened. It throws an {@link UncertainException} unless it can prove the opposite. */
    private void resolve(
            final StreamId id, final List<List<Object>> commands, final ReplyError lost, final long endNs) {
        final ReplyError error;
        StreamId lastWrite = null;
        try {
            error = Retries.BRISK.resume(
                    lost, CallTime.until(endNs), () -> attempt(id, commands, endNs), ReplyError::isTransient);
            if (!error.exists()) {
                return;
            }
            if (!error.isTransient()) {
                lastWrite = streams.lastWrite();
            }
        } catch (QuorumLogException e) {
            throw uncertain(String.valueOf(e.getMessage()));
        }
        if (id.equals(lastWrite)) {
            return;
        }
        // The first attempt can't run after the fence has failed. A successor's write, however, would hide that it has
        // run.
        if (lastWrite != null && id.isAfter(lastWrite) && isFencedBy(error)) {
            throw lostException();
        }
        throw uncertain(error.text());
    }

    private ReplyError attempt(final StreamId id, final List<List<Object>> commands, final long endNs) {
        final ReplyError error = streams.write(id, commands, endNs);
        onReply(error);
        return error;
    }

    private static UncertainException uncertain(final String cause) {
        return new UncertainException(
                "the write may or may not happen, but not after a successor has the lease: " + cause);
    }

    private void checkNotLost() {
        if (isLost()) {
            throw lostException();
        }
    }

    boolean isLost() {
        return state.isLost();
    }

    List<Object> fence() {
        return streams.fence(token);
    }

    boolean isFencedBy(final ReplyError error) {
        return streams.isFenced(token, error);
    }

    /** Ends the lease if the cluster has refused a fenced transaction for it. */
    void onReply(final ReplyError error) {
        if (isFencedBy(error)) {
            state.lose();
        }
    }

    LeaseLostException lostException() {
        return new LeaseLostException(this + " is lost, so nothing was written");
    }

    @Override
    public String toString() {
        return "the lease " + token + " of " + streams.leaseStream;
    }
}
