package io.quorumlog.client.cli.election;

import io.quorumlog.client.Election;
import io.quorumlog.client.Lease;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.Words;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jline.utils.Signals;

/** {@code election run}: runs a program whenever this process holds the lease, until the program exits or a signal stops the command. */
public final class ElectedProgram {
    private static final String TOKEN_VARIABLE = "QUORUMLOG_LEASE_TOKEN";
    private static final Map<String, Integer> STOP_SIGNALS = Map.of("HUP", 1, "INT", 2, "TERM", 15);

    /** A shell reports a process that a signal has ended with this number plus the signal's. */
    private static final int SIGNALED = 128;

    private static final int KILLED = SIGNALED + 9;

    private final RunArguments arguments;
    private final ErrorLines errors;

    /** The time from SIGTERM to SIGKILL. It is half of the margin that the library leaves between a loss and a successor's start. */
    private final long graceNs;

    private final CompletableFuture<Void> stop = new CompletableFuture<>();
    private final AtomicInteger signals = new AtomicInteger();
    private volatile int exitStatus = 1;

    private ElectedProgram(final RunArguments arguments, final ErrorLines errors) {
        this.arguments = arguments;
        this.errors = errors;
        graceNs = TimeUnit.NANOSECONDS.convert(arguments.lease()) / 10;
    }

    public static boolean isCommand(final List<byte[]> words) {
        return Words.command(words).equals(ElectionCommand.NAME)
                && Keywords.at(words, 1).equals("run");
    }

    /** Returns the exit status. It takes over the process's signals, so the process must exit afterward. */
    public static int run(final QuorumLogClient client, final List<byte[]> words, final ErrorLines errors) {
        final RunArguments arguments = RunArguments.parse(words);
        ProcessGroup.checkCanStart(arguments.program().getFirst());
        return new ElectedProgram(arguments, errors).compete(client);
    }

    private int compete(final QuorumLogClient client) {
        STOP_SIGNALS.forEach((name, number) -> Signals.register(name, () -> onSignal(number)));
        try (Election election = join(client)) {
            // The library logs why a candidate can't compete.
            CompletableFuture.anyOf(stop, election.ended())
                    .exceptionally(logged -> null)
                    .join();
        }
        return exitStatus;
    }

    private Election join(final QuorumLogClient client) {
        try {
            return Election.join(
                    client,
                    arguments.name(),
                    arguments.candidate(),
                    arguments.lease(),
                    arguments.lowestToken(),
                    this::hold);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(e.getMessage(), Options.WRONG);
        }
    }

    private void onSignal(final int number) {
        if (signals.getAndIncrement() == 0 && !stop.isDone()) {
            exitStatus = SIGNALED + number;
            stop.complete(null);
        }
    }

    private void hold(final Lease lease) {
        errors.line("'" + arguments.candidate() + "' holds the election '" + arguments.name() + "' with the token "
                + lease.token());
        final Map<String, String> variables = Map.of(TOKEN_VARIABLE, Long.toString(lease.token()));
        try {
            final ProcessGroup group = ProcessGroup.start(arguments.program(), variables, deadlineNs(lease));
            final boolean isFinal;
            try (group) {
                isFinal = supervise(group, lease);
            }
            if (!isFinal) {
                errors.line("the program was stopped, and starts again when this process regains the lease");
                return;
            }
            exitStatus = group.exitStatus();
        } catch (IOException e) {
            errors.line("can't run the program: " + e.getMessage());
            exitStatus = 1;
        }
        stop.complete(null);
        lease.awaitLoss();
    }

    /** Returns once the group has ended or must be killed. The result is false if the loss of the lease was the only reason. */
    private boolean supervise(final ProcessGroup group, final Lease lease) throws IOException {
        guardUntil(() -> !lease.isHeld() || group.hasLeaderEnded(), group, lease);
        // While this process was paused, the watchdog may have killed the program.
        final boolean hasExited = group.hasLeaderEnded() && (group.exitStatus() != KILLED || !isLost(lease));
        final boolean isUnguarded = !hasExited && !group.isGuarded() && !isLost(lease);
        group.terminate();
        if (stop.isDone()) {
            guardUntil(() -> isLost(lease) || signals.get() > 1 || group.hasEnded(), group, lease);
        }
        final long killNs = System.nanoTime() + graceNs;
        while (!group.hasEnded() && signals.get() < 2 && killNs - System.nanoTime() > 0) {
            ProcessGroup.pause();
        }
        if (isUnguarded) {
            throw new IOException("its watchdog has ended");
        }
        return hasExited || stop.isDone();
    }

    /** Extends the watchdog's deadline with each renewal, until the condition holds or the watchdog has ended. */
    private void guardUntil(final BooleanSupplier isDone, final ProcessGroup group, final Lease lease) {
        while (!isDone.getAsBoolean() && group.isGuarded()) {
            final long deadlineNs = deadlineNs(lease);
            if (!isLost(lease)) {
                group.killAt(deadlineNs);
            }
            ProcessGroup.pause();
        }
    }

    private long deadlineNs(final Lease lease) {
        return System.nanoTime() + lease.remaining().toNanos() + graceNs;
    }

    private static boolean isLost(final Lease lease) {
        return lease.remaining().isZero();
    }
}
