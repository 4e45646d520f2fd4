package io.quorumlog.ci;

import static io.quorumlog.ci.Job.Load.SHARED;
import static io.quorumlog.ci.Jobs.names;
import static io.quorumlog.ci.Jobs.optional;
import static io.quorumlog.ci.Jobs.required;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class PlanTest {
    private final Areas areas = new Areas(List.of("# A comment.", "", "/tls/ ^certs -> Tls", "/web/ -> Console"));
    private final List<Job> jobs = List.of(
            optional("TlsIT", SHARED),
            optional("ConsoleIT", SHARED),
            optional("BackupIT", SHARED),
            optional("TrimIT", SHARED),
            optional("AuthIT", SHARED),
            required("UnitTest", SHARED));

    @Test
    void requiredJobsComeFirstThenChangedTestsThenChangedAreas() {
        final List<String> changed = List.of("src/tls/Keys.java", "test/TrimIT.java");

        assertEquals(
                List.of("UnitTest", "TrimIT", "TlsIT", "AuthIT", "BackupIT", "ConsoleIT"),
                names(Plan.order(jobs, areas, changed, "0")));
    }

    @Test
    void commitDeterminesWhereTheOtherJobsStart() {
        assertEquals(
                List.of("UnitTest", "ConsoleIT", "TlsIT", "TrimIT", "AuthIT", "BackupIT"),
                names(Plan.order(jobs, areas, List.of(), "f".repeat(39) + "c")));
    }

    @Test
    void patternThatMatchesNothingIsReported() {
        assertEquals(
                List.of("^certs", "Console"),
                areas.stalePatterns(List.of("a/tls/B.java", "a/web/c.js", "old/certs"), List.of("TlsIT")));
    }

    @Test
    void lineWithoutJobsIsRefused() {
        assertThrows(IllegalArgumentException.class, () -> new Areas(List.of("/tls/ ->")));
    }
}
