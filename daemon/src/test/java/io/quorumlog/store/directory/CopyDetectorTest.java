package io.quorumlog.store.directory;

import static io.quorumlog.log.format.RecordStream.NONE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.log.format.RecordStream;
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

class CopyDetectorTest {
    private static final Instant BORN = Instant.parse("2026-12-23T21:15:59.045455577Z");

    @TempDir
    Path directory;

    private final AtomicLong nowNs = new AtomicLong(7);

    private CopyDetector note(final Path of, final CopyDetector.CreationTimes births) {
        return new CopyDetector(of, births, nowNs::get);
    }

    private Path make(final String name) throws IOException {
        final Path made = Files.createDirectory(directory.resolve(name));
        new CopyDetector(made, System::nanoTime).recreate(NONE);
        assumeTrue(
                new CopyDetector(made, System::nanoTime).origin() != Origin.CREATION_TIME_UNKNOWN,
                "no births are known here");
        return made;
    }

    private static void copy(final Path from, final Path to) throws IOException {
        Files.copy(from.resolve(CopyDetector.NAME), to.resolve(CopyDetector.NAME), COPY_ATTRIBUTES);
    }

    @Test
    void copyIsKnownAndADirectoryThatMovedIsNone() throws IOException {
        final Path original = make("original");
        final Path copy = Files.createDirectory(directory.resolve("copy"));
        copy(original, copy);

        assertEquals(Origin.COPY, new CopyDetector(copy, System::nanoTime).origin());
        assertEquals(
                Origin.ORIGINAL,
                new CopyDetector(Files.move(original, directory.resolve("moved")), System::nanoTime).origin());
        new CopyDetector(copy, System::nanoTime).recreate(NONE);
        assertEquals(Origin.ORIGINAL, new CopyDetector(copy, System::nanoTime).origin(), "a start on it has ended");
        assertEquals(Origin.NO_BIRTH_FILE, new CopyDetector(directory, System::nanoTime).origin());
    }

    /** As {@code cp} does it, which writes into the files that are there. */
    @Test
    void olderTextInTheSameFileIsACopyAndARunningNodeLeavesItSo() throws IOException {
        final Path original = make("original");
        final byte[] lastNight = Files.readAllBytes(original.resolve(CopyDetector.NAME));
        final CopyDetector note = new CopyDetector(original, System::nanoTime);
        note.renewAtEnd(NONE);
        assertEquals(Origin.ORIGINAL, note.origin());

        Files.write(original.resolve(CopyDetector.NAME), lastNight);
        assertEquals(Origin.COPY, note.origin());
        note.renewAtEnd(NONE);

        assertEquals(Origin.COPY, note.origin());
        assertArrayEquals(lastNight, Files.readAllBytes(original.resolve(CopyDetector.NAME)));
    }

    /** Java then gives the time of the last change, or 1970. The mistake: a healthy cluster takes all members for copies. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whereNoBirthIsKnownNobodyIsACopy(final boolean isLastChangeGiven) throws IOException {
        final CopyDetector.CreationTimes none =
                file -> isLastChangeGiven ? Files.getLastModifiedTime(file).toInstant() : Instant.EPOCH;
        final Path original = Files.createDirectory(directory.resolve("original"));
        final Path copy = Files.createDirectory(directory.resolve("copy"));
        final CopyDetector note = note(original, none);
        note.recreate(NONE);
        copy(original, copy);

        assertEquals(Origin.CREATION_TIME_UNKNOWN, note.origin());
        assertEquals(Origin.CREATION_TIME_UNKNOWN, note(copy, none).origin());
        assertEquals(
                Origin.CREATION_TIME_UNKNOWN,
                new CopyDetector(original, System::nanoTime).origin(),
                "also once creation times are available");

        final Path known = make("known");
        assertEquals(Origin.CREATION_TIME_UNKNOWN, note(known, none).origin(), "once they are no longer available");
    }

    @Test
    void notesWhetherItsNodeIsRunning() {
        final CopyDetector note = note(directory, file -> BORN);
        note.recreate(NONE);
        assertTrue(note.isOfRunningNode());
        assertFalse(note.isOfStoppedNode());

        note.renewAtEnd(NONE);

        assertFalse(note.isOfRunningNode());
        assertTrue(note.isOfStoppedNode());
    }

    /** As Windows does. */
    @Test
    void birthThatAFileHasFromTheOneBeforeItIsNone() {
        final CopyDetector note =
                note(directory, file -> file.endsWith(CopyDetector.NAME) ? BORN : BORN.plusSeconds(nowNs.get()));

        note.recreate(NONE);

        assertEquals(Origin.CREATION_TIME_UNKNOWN, note.origin());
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
        assertEquals(isSame, CopyDetector.isSame(BORN, found));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "unknow", "1798060559.045455577", "99999999999999999999.045455577\n", "-1.0\n"})
    void noteThatNoNodeWroteIsACopyThatWasBrokenOff(final String text) throws IOException {
        Files.writeString(directory.resolve(CopyDetector.NAME), text, US_ASCII);

        assertEquals(Origin.COPY, new CopyDetector(directory, System::nanoTime).origin());
    }

    @Test
    void itIsRenewedForEachFileAndEveryMinuteWhileTheLogGrows() {
        final CopyDetector note = note(directory, file -> BORN);
        note.recreate(NONE);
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
        final CopyDetector note = new CopyDetector(original, System::nanoTime);
        Files.createDirectories(original.resolve(CopyDetector.UNFINISHED_NAME).resolve("in the way"));

        note.renewAtEnd(NONE);

        assertEquals(Origin.ORIGINAL, note.origin());
    }
}
