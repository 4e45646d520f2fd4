package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The FastAPI, Django and Java applications of each release that has them, on the current libraries. */
@Tag("slow")
@ParameterizedClass
@EnumSource(value = Release.class, from = "V0_8")
final class ReleasedApplicationsIT extends PythonFrameworksIT {
    private final Installation upgraded;

    ReleasedApplicationsIT(final Release release) {
        upgraded = Installation.upgraded(release);
    }

    /** The applications of all releases use the same queues. */
    @BeforeEach
    void deleteQueues() {
        redis("FLUSHALL");
    }

    @Override
    Path fastApi() {
        return upgraded.application(Language.PYTHON, "fastapi");
    }

    @Override
    Path django() {
        return upgraded.application(Language.PYTHON, "django");
    }

    @Test
    void javaMailerRunsAJobAndItsFollowUp() {
        final ProcessBuilder builder = Language.JAVA.program(upgraded, "example.Mailer");
        builder.command().add("ada");
        final Driver mailer =
                launch("mailer", builder, Map.of("QUORUMLOG_SERVERS", cluster().servers()));
        assertEquals("ada", mailer.await("10% off for"));
        assertEquals(List.of("remind:ada"), values("mail:scheduled", "job-key"));
    }
}
