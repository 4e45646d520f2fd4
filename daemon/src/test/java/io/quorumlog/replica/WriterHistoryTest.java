package io.quorumlog.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.seeds.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repeats of old sequence numbers, across restarts, checkpoints and trims. */
class WriterHistoryTest {
    private static final int FILE_BYTES = 8 * 1024;

    private final SingleMember member = new SingleMember(FILE_BYTES, SingleMember.SMALL_LIMITS);

    private record Attempt(long writer, long seq) {
        String append() {
            return "APPENDONCE " + writer + " " + seq + " x";
        }
    }

    /** @param index 0 if the number was passed over */
    private record Fate(Attempt attempt, long index) {}

    /** Appends bursts of interleaved writers, with gaps in their numbers. */
    private List<Fate> appendBursts(final int bursts, final Random random) {
        final long[] ids = {member.register("WRITER"), member.register("WRITER named")};
        final long[] seqs = new long[ids.length];
        final List<Fate> fates = new ArrayList<>();
        for (int burst = 0; burst < bursts; burst++) {
            final List<Attempt> sent = new ArrayList<>();
            for (int i = random.nextInt(8); i >= 0; i--) {
                final int writer = random.nextInt(4) == 0 ? 1 : 0;
                final Attempt attempt = new Attempt(ids[writer], ++seqs[writer]);
                if (random.nextInt(5) == 0) {
                    fates.add(new Fate(attempt, 0));
                    sent.add(new Attempt(ids[writer], ++seqs[writer]));
                } else {
                    sent.add(attempt);
                }
            }
            final String[] replies = member.ask(
                            sent.stream().map(Attempt::append).toArray(String[]::new))
                    .split(" ", -1);
            for (int i = 0; i < sent.size(); i++) {
                fates.add(new Fate(sent.get(i), Long.parseLong(replies[i].substring(1))));
            }
        }
        return fates;
    }

    private void assertRepeat(final Fate fate, final String reply) {
        if (fate.index() == 0) {
            assertTrue(reply.startsWith("-SKIPPED " + fate.attempt().seq() + " "), () -> fate + ": " + reply);
        } else {
            assertEquals(":" + fate.index(), reply, fate::toString);
        }
    }

    @Test
    @Tag("slow")
    void everyNumberIsFoundAfterThousandsOfRunsAndARestart() {
        Seeds.run(1, seed -> {
            final Random random = new Random(seed.nextLong());
            final List<Fate> fates = appendBursts(2500, random); // More than 16^3 runs of the first writer.
            final int appended = member.count(RecordKind.CLIENT);
            fates.forEach(fate -> assertRepeat(fate, member.ask(fate.attempt().append())));

            member.restart();
            assertTrue(member.unreadFiles > 0);
            Collections.shuffle(fates, random);
            for (final Fate fate : fates.subList(0, 2000)) {
                assertRepeat(fate, member.ask(fate.attempt().append()));
            }
            assertEquals(appended, member.count(RecordKind.CLIENT));
        });
    }

    @Test
    void trimDeletesFilesAndOnlyTheAnswersThatWereInThem() {
        final List<Fate> fates = appendBursts(300, new Random(1));
        final long first = member.log.nextClientIndex(member.log.lastIndex() / 2);
        member.number("TRIM " + first);
        member.idle(2);
        assertTrue(member.stream.firstFile() > 1, "no file was deleted");

        for (int start = 0; start < 2; start++) {
            int trimmed = 0;
            for (int i = 0; i < fates.size(); i++) {
                final Fate fate = fates.get(i);
                final String reply = member.ask(fate.attempt().append());
                if (reply.startsWith("-TRIMMED " + first + " ")) {
                    assertTrue(fate.index() <= member.log.baseIndex() && i < fates.size() * 3 / 4, fate::toString);
                    trimmed++;
                } else {
                    assertRepeat(fate, reply);
                }
            }
            assertTrue(trimmed > 0);
            member.restart();
        }
    }

    @Test
    void lastRunSurvivesATrimOfEverythingAndThenTheLogIsIdle() {
        final long id = member.register("WRITER named");
        member.register("WRITER");
        member.register("WRITER");
        member.number("APPENDONCE " + id + " 1 a");
        final long index = member.number("APPENDONCE " + id + " 2 b");
        final String writers = member.ask("WRITERS");

        member.number("TRIM " + (member.log.lastIndex() + 1));
        member.idle(30);

        for (int start = 0; start < 2; start++) {
            assertTrue(member.log.baseIndex() >= index, "the entry's file was not deleted");
            assertTrue(member.ask("STATUS").contains(" trimmed_data_on_disk:no "));
            final long last = member.log.lastIndex();
            member.idle(120);
            assertEquals(last, member.log.lastIndex());

            assertEquals(writers, member.ask("WRITERS"));
            assertEquals(index, member.number("APPENDONCE " + id + " 2 b"));
            assertEquals(index, member.number("LAST"));
            member.assertError("TRIMMED ", "APPENDONCE " + id + " 1 a");
            member.assertError("TRIMMED ", "OUTCOME " + id + " 1");
            member.restart();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void restartDuringACheckpointLosesNoWriter(final int iterations) {
        for (final String request : List.of("WRITER", "WRITER", "WRITER", "WRITER a", "WRITER b")) {
            member.number("APPENDONCE " + member.register(request) + " 1 " + "x".repeat(FILE_BYTES / 3));
        }
        member.idle(1);
        final String writers = member.ask("WRITERS");
        final long trim = member.log.lastIndex() + 1;
        member.number("TRIM " + trim);
        for (int i = 0; i < iterations; i++) {
            member.iterate();
        }

        member.restart();
        member.idle(30);
        member.restart();

        assertEquals(0, member.count(RecordKind.CLIENT), "trimmed entries are still stored");
        assertEquals(writers, member.ask("WRITERS"));
    }
}
