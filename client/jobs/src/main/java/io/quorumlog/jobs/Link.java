package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.AccessException;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Sends commands to the leader. Only {@link #retry} repeats one that may have run, so callers see every lost reply. Thread-safe. */
class Link {
    static final System.Logger LOG = System.getLogger("io.quorumlog.jobs");

    /** The longest pause, the search for the leader, and the wait for its reply. */
    static final Duration LONGEST_ATTEMPT = Duration.ofSeconds(10);

    /** A node that is silent for this long is given up. */
    private static final Duration SILENCE = Duration.ofSeconds(3);

    private static final long LONGEST_PAUSE_MS = 500;

    private final QuorumLogClient client;
    private final Duration timeout;
    private final AtomicLong answers = new AtomicLong();
    private volatile boolean isClosed;

    Link(final QuorumLogClient.Builder connection, final Duration timeout) {
        this.timeout = timeout;
        client = connection
                .idleTimeout(timeout.compareTo(SILENCE) < 0 ? timeout : SILENCE)
                .build();
    }

    /** Returns a reply for each command, which may be an error. */
    List<Reply> pipeline(final List<List<Object>> commands) {
        final List<Reply> replies = new ArrayList<>(translate(() -> client.commandsOnce(encode(commands))));
        replies.addAll(Collections.nCopies(
                commands.size() - replies.size(), new Reply.Failure("NOLEADER the leader has changed")));
        return replies;
    }

    Reply call(final Object... command) {
        return Replies.checked(pipeline(List.of(List.of(command))).get(0));
    }

    List<Reply> transaction(final List<List<Object>> commands) {
        return Replies.list(
                translate(() -> List.of(client.transaction(encode(commands)))).get(0));
    }

    private static List<byte[][]> encode(final List<List<Object>> commands) {
        final List<byte[][]> encoded = new ArrayList<>();
        for (final List<Object> words : commands) {
            final byte[][] command = new byte[words.size()][];
            Arrays.setAll(command, i -> bytesOf(words.get(i)));
            encoded.add(command);
        }
        return encoded;
    }

    static byte[] bytesOf(final Object word) {
        return word instanceof byte[] bytes ? bytes : word.toString().getBytes(UTF_8);
    }

    private List<Reply> translate(final Supplier<List<Reply>> request) {
        if (isClosed) {
            throw new JobsException(JobsException.Kind.CLOSED, "the client is closed");
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new JobsException("the thread is interrupted");
        }
        try {
            final List<Reply> replies = request.get();
            // The client returns UNCERTAIN in place of each reply that is missing at the end.
            if (!(replies.get(replies.size() - 1) instanceof Reply.Failure last
                    && last.code().equals("UNCERTAIN"))) {
                answers.incrementAndGet();
            }
            return replies;
        } catch (UnavailableException e) {
            throw new JobsException("NOLEADER " + e.getMessage()).causedBy(e);
        } catch (AccessException e) {
            throw new JobsException(JobsException.Kind.UNAUTHENTICATED, String.valueOf(e.getMessage())).causedBy(e);
        } catch (QuorumLogException e) {
            throw new JobsException(String.valueOf(e.getMessage())).causedBy(e);
        }
    }

    /** The number of requests that the cluster has answered. */
    long answers() {
        return answers.get();
    }

    /** Repeats an attempt through an outage, until the timeout. */
    <T> T retry(final Supplier<T> attempt) {
        return retry(attempt, failure -> true);
    }

    /** The same, with a listener that hears of each failure and may forbid another attempt. */
    <T> T retry(final Supplier<T> attempt, final Predicate<JobsException> mayRepeat) {
        final long startNs = System.nanoTime();
        for (int failures = 0; ; failures++) {
            try {
                return attempt.get();
            } catch (JobsException e) {
                if (!mayRepeat.test(e) || !e.isRetriable() || since(startNs).compareTo(timeout) >= 0) {
                    throw e;
                }
                backOff(failures);
            }
        }
    }

    static Duration since(final long startNs) {
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    /** The first repeat follows at once. */
    static void backOff(final int earlierFailures) {
        final long mostNs = TimeUnit.MILLISECONDS.toNanos(Math.min(LONGEST_PAUSE_MS, 25L * earlierFailures));
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(mostNs / 2, mostNs + 1));
    }

    void close() {
        isClosed = true;
        client.close();
    }
}
