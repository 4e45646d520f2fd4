package io.quorumlog.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.Retries;
import io.quorumlog.codec.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the commands of one replica or election to the leader. A command is a list of byte arrays, and of other words that are sent as
 * text. Every method may throw an {@link AccessException} or a {@link HistoryChangedException}. Thread-safe.
 */
@NullMarked
final class StreamLink implements AutoCloseable {
    static final System.Logger LOG = System.getLogger(QuorumLogClient.class.getName());

    /** Background work outlasts a short outage, because starting it again can take long. */
    private static final long BACKGROUND_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");

    private final JobConnections connections;
    private final Duration timeout;
    private volatile boolean isClosed;

    StreamLink(final QuorumLogClient client) {
        connections = client.newJobConnections();
        timeout = client.timeout();
    }

    /** A name has no colon, so that the streams of two names never overlap. */
    static String checkedName(final String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("the name '" + name + "' must match " + NAME);
        }
        return name;
    }

    Duration timeout() {
        return timeout;
    }

    /** Returns when a call that starts now times out. */
    long deadlineNs() {
        return Deadlines.after(timeout);
    }

    /** Returns whether a leader was found within the timeout. */
    boolean awaitLeader() {
        try {
            connections.awaitLeader();
            return true;
        } catch (HistoryChangedException e) {
            throw e;
        } catch (UnavailableException e) {
            return false;
        }
    }

    /** Makes one attempt, which lasts as long as bytes move. If nothing was sent, each reply is NOLEADER. */
    List<Reply> pipeline(final List<List<Object>> commands) {
        return attempt(commands, encoded -> connections.send(encoded, Duration.ZERO));
    }

    private List<Reply> pipeline(final List<List<Object>> commands, final long endNs) {
        return attempt(commands, encoded -> connections.sendUntil(encoded, endNs));
    }

    private static List<Reply> attempt(
            final List<List<Object>> commands, final Function<List<byte[][]>, List<Reply>> sender) {
        try {
            return sender.apply(commands.stream().map(StreamLink::encode).toList());
        } catch (HistoryChangedException e) {
            throw e;
        } catch (UnavailableException e) {
            return Collections.nCopies(commands.size(), new Reply.Failure("NOLEADER " + e.getMessage()));
        }
    }

    private static byte[][] encode(final List<Object> words) {
        final byte[][] command = new byte[words.size()][];
        for (int i = 0; i < command.length; i++) {
            final Object word = words.get(i);
            command[i] = word instanceof byte[] bytes ? bytes : word.toString().getBytes(UTF_8);
        }
        return command;
    }

    /** Makes one attempt. The commands must include an XREQUIRE, without which a failing command would not abort the others. */
    ReplyError transaction(final List<List<Object>> commands) {
        return ReplyError.firstOf(pipeline(inTransaction(commands)));
    }

    /** Does the same with a deadline. */
    ReplyError transaction(final List<List<Object>> commands, final long endNs) {
        return ReplyError.firstOf(pipeline(inTransaction(commands), endNs));
    }

    private static List<List<Object>> inTransaction(final List<List<Object>> commands) {
        final List<List<Object>> all = new ArrayList<>();
        all.add(List.of("MULTI"));
        all.addAll(commands);
        all.add(List.of("EXEC"));
        return all;
    }

    /** Repeats a command through transient errors until the timeout, and returns the last reply. A repeat must be harmless. */
    Reply call(final Object... command) {
        final long endNs = deadlineNs();
        return repeat(() -> pipeline(List.of(List.of(command)), endNs).get(0), ReplyError::of, endNs);
    }

    /** Does the same for several reads. Each attempt lasts as long as bytes move, because their replies may be large. */
    List<Reply> readAll(final List<List<Object>> commands) {
        return repeat(() -> pipeline(commands), ReplyError::firstTransientOf, deadlineNs());
    }

    /** Repeats a command for background work, which may take longer than the timeout. */
    Reply callInBackground(final Object... command) {
        final long endNs = System.nanoTime() + BACKGROUND_TIMEOUT_NS;
        return repeat(() -> pipeline(List.of(List.of(command))).get(0), ReplyError::of, endNs);
    }

    /** Does the same for a transaction. */
    ReplyError transactionInBackground(final List<List<Object>> commands) {
        return repeat(() -> transaction(commands), error -> error, System.nanoTime() + BACKGROUND_TIMEOUT_NS);
    }

    private <T> T repeat(final Supplier<T> attempt, final Function<T, ReplyError> errorOf, final long endNs) {
        return Retries.BRISK.run(
                CallTime.until(endNs), attempt, result -> errorOf.apply(result).isTransient() && !isClosed);
    }

    /** Repeats an attempt through transient errors until the deadline, and returns the last error. A repeat must be harmless. */
    static ReplyError repeat(final Supplier<ReplyError> attempt, final long endNs) {
        return Retries.BRISK.run(CallTime.until(endNs), attempt, ReplyError::isTransient);
    }

    /** An interrupt ends the pause, and stays set. */
    static void pause(final long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether work without a caller should go on after this exception. A read can get a transient OOM, for example. */
    static boolean mayPass(final QuorumLogException e) {
        return !(e instanceof AccessException || e instanceof HistoryChangedException || e instanceof TooBigException);
    }

    @Override
    public void close() {
        isClosed = true;
        connections.close();
    }
}
