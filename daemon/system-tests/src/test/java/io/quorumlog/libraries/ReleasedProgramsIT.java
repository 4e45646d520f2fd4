package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs that were written and compiled for a release, on the current libraries. */
@Tag("slow")
@ParameterizedClass
@EnumSource(Release.class)
final class ReleasedProgramsIT extends ReleasedFeatures {
    ReleasedProgramsIT(final Release release) {
        super(Installation.upgraded(release));
    }

    @ParameterizedTest
    @MethodSource(LANGUAGES)
    void exampleSendsDelaysAndFailsJobs(final Language language) {
        redis("DEL orders:scheduled orders orders:dead");
        redis("XGROUP CREATE orders billing 0 MKSTREAM");
        redis("XGROUP POLICY orders billing REDELIVER", HOUR, "MAXDELIVER 1 DEADLETTER orders:dead");
        redis("XCFGSET orders:scheduled SCHEDULE job-at orders REPLACEBY job-key");
        final String id = billing(language, "send", "order-1", "1").await("sent");
        assertEquals(0, billing(language, "send", "order-2", "101", "100").exit());

        assertEquals(id + " 1", billing(language, "work").await("processed"));
        awaitEquals(List.of("out of stock"), () -> values("orders:dead", "dead-letter-reason"));
        awaitEquals(List.of(), () -> redis("XPENDING orders billing - + 10"));
    }

    private Driver billing(final Language language, final String... arguments) {
        final String name = language == Language.JAVA ? "Billing" : "billing";
        final ProcessBuilder builder = language.program(installation, name);
        builder.command().addAll(List.of(arguments));
        return launch(name, builder, Map.of("QUORUMLOG_SERVERS", cluster().servers()));
    }
}
