package io.quorumlog.store;

import static io.quorumlog.log.RecordStream.NONE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.log.RecordStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BirthNoteTest {
    private static final Instant BORN = Instant.parse("2026-12-23T21:15:59.045455577Z");

    @TempDir
    Path directory;

    private final AtomicLong nowNs = new AtomicLong(7);

    private BirthNote note(final Path of, final BirthNote.Births births) {
        return new BirthNote(of, births, nowNs::get);
    }

    private Path make(final String name) throws IOException {
        final Path made = Files.createDirectory(directory.resolve(name));
        new BirthNote(made, System::nanoTime).make(NONE);
        assumeTrue(new BirthNote(made, System::nanoTime).origin() != Origin.BIRTH_UNKNOWN, "no births are known here");
        return made;
    }

    private static void copy(final Path from, final Path to) throws IOException {
        Files.copy(from.resolve(BirthNote.NAME), to.resolve(BirthNote.NAME), COPY_ATTRIBUTES);
    }

    @Test
    void copyIsKnownAndADirectoryThatMovedIsNone() throws IOException {
        final Path original = make("original");
        final Path copy = Files.createDirectory(directory.resolve("copy"));
        copy(original, copy);

        assertEquals(Origin.COPY, new BirthNote(copy, System::nanoTime).origin());
        assertEquals(
                Origin.ITS_OWN,
                new BirthNote(Files.move(original, directory.resolve("moved")), System::nanoTime).origin());
        new BirthNote(copy, System::nanoTime).make(NONE);
        assertEquals(Origin.ITS_OWN, new BirthNote(copy, System::nanoTime).origin(), "a start on it has ended");
        assertEquals(Origin.NOT_NOTED, new BirthNote(directory, System::nanoTime).origin());
    }

    /** As {@code cp} does it, which writes into the files that are there. */
    @Test
    void olderTextInTheSameFileIsACopyAndARunningNodeLeavesItSo() throws IOException {
        final Path original = make("original");
        final byte[] lastNight = Files.readAllBytes(original.resolve(BirthNote.NAME));
        final BirthNote note = new BirthNote(original, System::nanoTime);
        note.renewAtEnd(NONE);
        assertEquals(Origin.ITS_OWN, note.origin());

        Files.write(original.resolve(BirthNote.NAME), lastNight);
        assertEquals(Origin.COPY, note.origin());
        note.renewAtEnd(NONE);

        assertEquals(Origin.COPY, note.origin());
        assertArrayEquals(lastNight, Files.readAllBytes(original.resolve(BirthNote.NAME)));
    }

    /** Java then gives the time of the last change, or 1970. The mistake: a healthy cluster takes all members for copies. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whereNoBirthIsKnownNobodyIsACopy(final boolean isLastChangeGiven) throws IOException {
        final BirthNote.Births none =
                file -> isLastChangeGiven ? Files.getLastModifiedTime(file).toInstant() : Instant.EPOCH;
        final Path original = Files.createDirectory(directory.resolve("original"));
        final Path copy = Files.createDirectory(directory.resolve("copy"));
        final BirthNote note = note(original, none);
        note.make(NONE);
        copy(original, copy);

        assertEquals(Origin.BIRTH_UNKNOWN, note.origin());
        assertEquals(Origin.BIRTH_UNKNOWN, note(copy, none).origin());
        assertEquals(Origin.BIRTH_UNKNOWN, new BirthNote(original, System::nanoTime).origin(), "by a newer Java, too");

        final Path known = make("known");
        assertEquals(Origin.BIRTH_UNKNOWN, note(known, none).origin(), "by an older Java");
    }

    /** As Windows does. */
    @Test
    void birthThatAFileHasFromTheOneBeforeItIsNone() {
        final BirthNote note =
                note(directory, file -> file.endsWith(BirthNote.NAME) ? BORN : BORN.plusSeconds(nowNs.get()));

        note.make(NONE);

        assertEquals(Origin.BIRTH_UNKNOWN, note.origin());
    }

    @ParameterizedTest
    @CsvSource({
        "2026-12-23T21:15:59.045455577Z, true",
        "2026-12-23T21:15:59.045455500Z, true",
        "2026-12-23T21:15:59.040Z, true",
        "2026-12-23T21:15:59Z, true",
        "2026-12-23T21:15:59.045455578Z, false",
        "2026-12-23T21:15:59.045455600Z, false",
        "2026-12-23T21:15:59.050Z, false",
        "2026-12-23T21:16:00Z, false"
    })
    void diskMayHoldABirthInCoarserUnits(final Instant found, final boolean isSame) {
        assertEquals(isSame, BirthNote.isSame(BORN, found));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "unknow", "1798060559.045455577", "99999999999999999999.045455577\n", "-1.0\n"})
    void noteThatNoNodeWroteIsACopyThatWasBrokenOff(final String text) throws IOException {
        Files.writeString(directory.resolve(BirthNote.NAME), text, US_ASCII);

        assertEquals(Origin.COPY, new BirthNote(directory, System::nanoTime).origin());
    }

    @Test
    void itIsRenewedForEachFileAndEveryMinuteWhileTheLogGrows() {
        final BirthNote note = note(directory, file -> BORN);
        note.make(NONE);
        assertFalse(note.isDue(NONE));
        final long first = RecordStream.position(1, 50_000);
        assertTrue(note.isDue(first));

        note.renew(first);
        note.renewAtEnd(first); // waits for it
        assertFalse(note.isDue(first + 100));
        assertTrue(note.isDue(RecordStream.position(2, 50_000)));
        nowNs.addAndGet(TimeUnit.MINUTES.toNanos(1));
        assertFalse(note.isDue(first));
        assertTrue(note.isDue(first + 100));
    }

    @Test
    void nodeGoesOnWithTheOldNoteWhenNoneCanBeMade() throws IOException {
        final Path original = make("original");
        final BirthNote note = new BirthNote(original, System::nanoTime);
        Files.createDirectories(original.resolve(BirthNote.UNFINISHED_NAME).resolve("in the way"));

        note.renewAtEnd(NONE);

        assertEquals(Origin.ITS_OWN, note.origin());
    }
}
