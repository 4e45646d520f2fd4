package io.quorumlog.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

@Tag("slow") // Each check pauses for a second.
final class StateMachineCheckTest {
    private static final List<byte[]> COMMANDS = commands("color=blue", "size=9", "color");

    /** A correct machine. {@code KEY=VALUE} returns nothing, and {@code KEY} returns the value. */
    private static class Store implements StateMachine {
        Properties map = new Properties();

        @Override
        public byte[] apply(final byte[] command, final Instant time) {
            final String[] pair = new String(command, UTF_8).split("=", 2);
            if (pair.length == 2) {
                map.put(pair[0], pair[1]);
                return null;
            }
            return map.getProperty(pair[0], "none").getBytes(UTF_8);
        }

        @Override
        public void snapshot(final DataOutputStream out) throws IOException {
            map.store(out, "written at " + System.nanoTime());
        }

        @Override
        public void restore(final DataInputStream in) throws IOException {
            map.load(in);
        }

        String describe() {
            return new TreeMap<>(map).toString();
        }
    }

    @Test
    void passesACorrectMachineWhoseSnapshotsVary() {
        assertDoesNotThrow(() -> StateMachineCheck.verify(Store::new, COMMANDS, Store::describe));
    }

    @Test
    void passesAMachineThatReusesArraysClosesStreamsAndNeedsItsCommandsInOrder() {
        final Supplier<Store> factory = () -> new Store() {
            private final byte[] result = new byte[1];

            @Override
            public byte[] apply(final byte[] command, final Instant time) {
                super.apply(command, time);
                Arrays.fill(command, (byte) 0);
                result[0] = (byte) (map.getProperty("color").length() + map.size());
                return result;
            }

            @Override
            public void snapshot(final DataOutputStream out) throws IOException {
                try (out) {
                    super.snapshot(out);
                }
            }

            @Override
            public void restore(final DataInputStream in) throws IOException {
                try (in) {
                    super.restore(in);
                }
            }
        };

        assertDoesNotThrow(() -> StateMachineCheck.verify(factory, COMMANDS));
    }

    @Test
    void timesAreWholeMillisecondsThatRepeatOrRise() {
        final List<List<Instant>> instances = new ArrayList<>();
        StateMachineCheck.verify(
                () -> {
                    final List<Instant> times = new ArrayList<>();
                    instances.add(times);
                    return returning(time -> times.add(time) + " at " + time);
                },
                COMMANDS);

        final List<Instant> times = instances.stream()
                .filter(seen -> seen.size() == COMMANDS.size())
                .findFirst()
                .orElseThrow();
        assertEquals(times.get(0), times.get(1));
        assertTrue(times.get(2).isAfter(times.get(1)));
        assertEquals(Instant.ofEpochMilli(times.get(2).toEpochMilli()), times.get(2));
    }

    @Test
    void findsAClockThatCountsSeconds() {
        assertFails("Look for a clock", () -> returning(time -> System.currentTimeMillis() / 1000));
    }

    @Test
    void findsASingleCoinToss() {
        final Supplier<Store> factory =
                () -> returning(time -> ThreadLocalRandom.current().nextBoolean());

        assertCheckFails("a random number", () -> StateMachineCheck.verify(factory, commands("toss")));
    }

    @Test
    void namesTheCommandAndBothResultsIfTheSnapshotLeavesOutAField() {
        final Supplier<Store> factory = () -> new Store() {
            private byte count;

            @Override
            public byte[] apply(final byte[] command, final Instant time) {
                return new byte[] {'#', ++count};
            }
        };

        assertFails(
                "The result of command 2 (\"size=9\") is \"#\\x02\" on one instance, but \"#\\x01\" on a restored one.",
                factory);
    }

    @Test
    void aQueryFindsWhatNoResultShowsAndLongAnswersAreCutAroundTheDifference() {
        final Supplier<Store> factory = () -> new Store() {
            @Override
            public void restore(final DataInputStream in) throws IOException {
                super.restore(in);
                map.remove("size");
            }
        };

        final AssertionError failure = assertCheckFails(
                "{color=blue, size=9}\" on one instance, but ...",
                () -> StateMachineCheck.verify(factory, COMMANDS, store -> "x".repeat(5000) + store.describe()));
        assertTrue(failure.getMessage().startsWith("The query's answer after command 2"), failure.getMessage());
        assertTrue(failure.getMessage().length() < 1000, failure.getMessage());
    }

    @Test
    void findsASnapshotThatChangesTheState() {
        assertFails("is \"blue\" on one instance, but \"none\" on a restored one", () -> new Store() {
            @Override
            public void snapshot(final DataOutputStream out) throws IOException {
                super.snapshot(out);
                map.clear();
            }
        });
    }

    @Test
    void findsUnreadBytes() {
        assertFails("After command 1 (\"color=blue\"), restore has left 4 of the snapshot's bytes", () -> new Store() {
            @Override
            public void snapshot(final DataOutputStream out) throws IOException {
                out.writeLong(1);
            }

            @Override
            public void restore(final DataInputStream in) throws IOException {
                in.readInt();
            }
        });
    }

    @Test
    void findsAFactoryThatReturnsOneInstance() {
        final Store only = new Store();

        assertFails("the same instance twice", () -> only);
    }

    @Test
    void findsSharedStateThatEachRunOverwrites() {
        final Properties shared = new Properties();

        assertFails("is \"none\" on one instance, but \"blue\" on another new instance", () -> sharing(shared));
    }

    @Test
    void findsSharedStateThatTheFactoryResets() {
        final Properties shared = new Properties();

        assertFails("state that instances share", () -> {
            shared.clear();
            return sharing(shared);
        });
    }

    @Test
    void namesTheCommandAtWhichApplyThrows() {
        final AssertionError failure =
                assertFails("apply has thrown at command 1", () -> returning(time -> Integer.parseInt("many")));

        assertInstanceOf(NumberFormatException.class, failure.getCause());
    }

    @Test
    void findsAFieldOfTheTicksThatTheSnapshotLeavesOut() {
        assertFails("on a restored one", () -> new Store() {
            private int ticks;

            @Override
            public Duration tickInterval() {
                return Duration.ofSeconds(1);
            }

            @Override
            public void tick() {
                map.put("color", "tick " + ticks++);
            }
        });
    }

    @Test
    void refusesAnEmptyList() {
        assertThrows(IllegalArgumentException.class, () -> StateMachineCheck.verify(Store::new, List.of()));
    }

    private static Store returning(final Function<Instant, Object> result) {
        return new Store() {
            @Override
            public byte[] apply(final byte[] command, final Instant time) {
                return result.apply(time).toString().getBytes(UTF_8);
            }
        };
    }

    private static Store sharing(final Properties map) {
        final Store store = new Store();
        store.map = map;
        return store;
    }

    private static AssertionError assertFails(final String expected, final Supplier<Store> factory) {
        return assertCheckFails(expected, () -> StateMachineCheck.verify(factory, COMMANDS));
    }

    private static AssertionError assertCheckFails(final String expected, final Executable check) {
        final AssertionError failure = assertThrows(AssertionError.class, check);
        assertTrue(failure.getMessage().contains(expected), failure.getMessage());
        return failure;
    }

    private static List<byte[]> commands(final String... texts) {
        return Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList();
    }
}
