package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The FastAPI, Django and Java applications of release 0.8, on the current libraries. */
@Tag("slow")
final class ReleasedApplicationsIT extends PythonFrameworksIT {
    private static final Installation UPGRADED = Installation.upgraded(Release.V0_8);

    @Override
    Path fastApi() {
        return UPGRADED.pythonApplication("fastapi");
    }

    @Override
    Path django() {
        return UPGRADED.pythonApplication("django");
    }

    @Test
    void javaMailerRunsAJobAndItsFollowUp() {
        final ProcessBuilder builder = Language.JAVA.program(UPGRADED, "example.Mailer");
        builder.command().add("ada");
        final Driver mailer =
                launch("mailer", builder, Map.of("QUORUMLOG_SERVERS", cluster().servers()));
        assertEquals("ada", mailer.await("10% off for"));
        assertEquals(List.of("remind:ada"), values("mail:scheduled", "job-key"));
    }
}
