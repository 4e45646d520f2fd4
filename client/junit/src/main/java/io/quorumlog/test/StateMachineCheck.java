package io.quorumlog.test;

import io.quorumlog.client.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the replicas of a {@link StateMachine} would stay equal. It needs no cluster, and works with any test
 * framework, because it fails with an {@link AssertionError}.
 *
 * <p>It applies a list of commands to one instance, and to another with a snapshot and a restore after each command,
 * and compares their results. That finds a clock, a random number, a field that the snapshot leaves out, and state that
 * instances share, if they affect a result. It never compares the bytes of snapshots, which may vary. Each command follows
 * a tick, if the machine asks for ticks.
 *
 * <p>A check takes at least a second, so that a clock which counts seconds has moved between the runs.
 */
@NullMarked
public final class StateMachineCheck {
    private static final Duration PAUSE = Duration.ofMillis(1100);

    /** A single coin toss has the same outcome in this many further runs about once in a billion checks. */
    private static final int REPEATS = 30;

    /** Neither is a whole second, so that a snapshot which rounds a time changes it. */
    private static final Instant FIRST_TIME = Instant.parse("2026-01-01T00:00:00.123Z");

    private static final Duration TIME_STEP = Duration.ofMillis(1001);
    private static final int MAX_SHOWN_CHARACTERS = 200;

    private static final String NOT_DETERMINISTIC = "A result must depend only on the commands and their times."
            + " Look for a clock, a random number, the order of a hash table, or state that instances share.";
    private static final String INCOMPLETE_SNAPSHOT = "A restored instance must behave like the original."
            + " Look for a field or an order that the snapshot leaves out, or a snapshot that changes the state.";
    private static final String SHARED_STATE =
            "The factory must return an empty state that shares nothing. Look for a static or captured variable.";

    private StateMachineCheck() {}

    /**
     * Compares the results of {@code apply}. End the list with commands whose results depend on the whole state.
     *
     * @param <M> the state machine's class
     * @param factory returns a new, empty state, as for {@code Replica.open}
     * @param commands the commands, in order
     * @throws AssertionError if results differ, a method of the machine throws, or {@code restore} leaves bytes unread
     * @throws IllegalArgumentException if there are no commands
     */
    public static <M extends StateMachine> void verify(final Supplier<M> factory, final List<byte[]> commands) {
        verify(factory, commands, machine -> "");
    }

    /**
     * Also compares the answer to a query after each command, which covers state that no result shows.
     *
     * @param <M> the state machine's class
     * @param factory returns a new, empty state, as for {@code Replica.open}
     * @param commands the commands, in order
     * @param query describes the state, with the same text for equal states
     * @throws AssertionError if results or answers differ, a method of the machine throws, or {@code restore} leaves
     *     bytes unread
     * @throws IllegalArgumentException if there are no commands
     */
    public static <M extends StateMachine> void verify(
            final Supplier<M> factory, final List<byte[]> commands, final Function<? super M, String> query) {
        if (commands.isEmpty()) {
            throw new IllegalArgumentException("the list of commands is empty, so nothing would be checked");
        }
        new Runs<M>(factory, commands, query).compareAll();
    }

    /** What one command has shown of an instance. */
    private record Outcome(String result, @Nullable String answer) {}

    private record Runs<M extends StateMachine>(
            Supplier<M> factory, List<byte[]> commands, Function<? super M, String> query) {

        @SuppressWarnings("ReferenceEquality") // Two empty states may be equal.
        void compareAll() {
            final M first = factory.get();
            if (first == factory.get()) {
                throw new AssertionError("The factory has returned the same instance twice. " + SHARED_STATE);
            }
            // Shared state is still empty only now. Backward, no command can see the effect of those before it.
            final Deque<Outcome> alone = new ArrayDeque<>();
            for (int index = commands.size() - 1; index >= 0; index--) {
                alone.push(applyToNewInstance(index));
            }

            final List<Outcome> expected = new ArrayList<>();
            final M machine = factory.get();
            for (int index = 0; index < commands.size(); index++) {
                expected.add(new Outcome(apply(machine, index), query.apply(machine)));
            }
            pause();
            for (int run = 0; run < REPEATS; run++) {
                compareAnotherInstance(expected);
            }
            compareRestoredInstances(expected);

            for (int index = 0; index < commands.size(); index++) {
                compare(index, alone.pop(), applyToNewInstance(index), "on another new instance", SHARED_STATE);
            }
        }

        private void compareAnotherInstance(final List<Outcome> expected) {
            final M machine = factory.get();
            for (int index = 0; index < commands.size(); index++) {
                final Outcome actual = new Outcome(apply(machine, index), query.apply(machine));
                compare(index, expected.get(index), actual, "on a later one", NOT_DETERMINISTIC);
                // A replica calls the factory while its own instance is in use, to try a snapshot.
                final M _ = factory.get();
            }
        }

        private void compareRestoredInstances(final List<Outcome> expected) {
            M machine = factory.get();
            for (int index = 0; index < commands.size(); index++) {
                final String result = apply(machine, index);
                machine = restoredCopy(machine, index);
                final Outcome actual = new Outcome(result, query.apply(machine));
                compare(index, expected.get(index), actual, "on a restored one", INCOMPLETE_SNAPSHOT);
            }
        }

        /** A command may well be invalid without those before it, so an exception is only a result here. */
        private Outcome applyToNewInstance(final int index) {
            final M machine = factory.get();
            try {
                return new Outcome(apply(machine, index), query.apply(machine));
            } catch (AssertionError | RuntimeException e) {
                return new Outcome("an exception", "");
            }
        }

        private String apply(final M machine, final int index) {
            // Each two commands have the same time, as the commands of one batch do.
            final Instant time = FIRST_TIME.plus(TIME_STEP.multipliedBy(index / 2));
            tick(machine, index);
            try {
                return quote(machine.apply(commands.get(index).clone(), time));
            } catch (Exception e) {
                throw new AssertionError(
                        "apply has thrown at " + name(index) + ", so that command would fail: " + e, e);
            }
        }

        private void tick(final M machine, final int index) {
            try {
                if (machine.tickInterval() != null) {
                    machine.tick();
                }
            } catch (RuntimeException e) {
                throw new AssertionError(
                        "tick has thrown before " + name(index) + ", which would stop a replica: " + e, e);
            }
        }

        private M restoredCopy(final M machine, final int index) {
            final M copy = factory.get();
            final int unread;
            try {
                // A replica may continue after its snapshot, so the first one must leave the state as it is.
                snapshot(machine);
                unread = restore(copy, snapshot(machine));
            } catch (IOException | RuntimeException e) {
                throw new AssertionError("snapshot or restore has thrown after " + name(index) + ": " + e, e);
            }
            if (unread > 0) {
                throw new AssertionError("After " + name(index) + ", restore has left " + unread
                        + " of the snapshot's bytes unread. It must read all that snapshot writes.");
            }
            return copy;
        }

        private void compare(
                final int index, final Outcome expected, final Outcome actual, final String where, final String rule) {
            if (!expected.result().equals(actual.result())) {
                throw difference("The result of " + name(index), expected.result(), actual.result(), where, rule);
            }
            if (!expected.equals(actual)) {
                final String subject = "The query's answer after " + name(index);
                throw difference(subject, "\"" + expected.answer() + '"', "\"" + actual.answer() + '"', where, rule);
            }
        }

        private String name(final int index) {
            return "command " + (index + 1) + " (" + excerpt(quote(commands.get(index)), 0) + ")";
        }
    }

    /** As in a replica, closing the stream is harmless. */
    private static byte[] snapshot(final StateMachine machine) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    /** Returns the number of unread bytes. As in a replica, the stream may be closed, and its {@code available} is exact. */
    private static int restore(final StateMachine machine, final byte[] snapshot) throws IOException {
        final ByteArrayInputStream bytes = new ByteArrayInputStream(snapshot);
        machine.restore(new DataInputStream(bytes));
        return bytes.available();
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("The check was interrupted.", e);
        }
    }

    private static AssertionError difference(
            final String subject, final String expected, final String actual, final String where, final String rule) {
        final int common = Arrays.mismatch(expected.toCharArray(), actual.toCharArray());
        final int start = Math.max(0, common - MAX_SHOWN_CHARACTERS / 2);
        return new AssertionError(subject + " is " + excerpt(expected, start) + " on one instance, but "
                + excerpt(actual, start) + " " + where + ". " + rule);
    }

    private static String excerpt(final String text, final int start) {
        final int end = Math.min(text.length(), start + MAX_SHOWN_CHARACTERS);
        return (start > 0 ? "..." : "") + text.substring(start, end) + (end < text.length() ? "..." : "");
    }

    /** Different bytes give different texts, so the texts can be compared in their place. */
    private static String quote(final byte @Nullable [] bytes) {
        if (bytes == null) {
            return "null";
        }
        final StringBuilder text = new StringBuilder("\"");
        for (final byte value : bytes) {
            if (value >= ' ' && value <= '~' && value != '\\') {
                text.append((char) value);
            } else {
                text.append("\\x").append(HexFormat.of().toHexDigits(value));
            }
        }
        return text.append('"').toString();
    }
}
