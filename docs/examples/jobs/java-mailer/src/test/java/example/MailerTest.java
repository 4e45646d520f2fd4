package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.SendException;
import io.quorumlog.jobs.TestJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Needs no cluster. */
class MailerTest {
    final TestJobs test = new TestJobs();
    final Mailer mailer = new Mailer(test.jobs());

    List<String> mailOfTheNextWeek() throws Exception {
        List<String> delivered = new ArrayList<>();
        test.drain("mail", Instant.now().plus(Duration.ofDays(7)), Mailer.router(delivered::add));
        return delivered;
    }

    @Test
    void aSignUpLeadsToThreeMails() throws Exception {
        mailer.signUp("ada");
        assertEquals(Mailer.WELCOME.job(new Mailer.Welcome("ada")), test.recorded("mail").get(0).fields());
        assertEquals(List.of("Welcome, ada", "10% off for ada", "Come back, ada"), mailOfTheNextWeek());
    }

    @Test
    void anOrderCancelsTheReminder() throws Exception {
        mailer.signUp("ada");
        mailer.onFirstOrder("ada");
        assertEquals(List.of("Welcome, ada", "10% off for ada"), mailOfTheNextWeek());
    }

    @Test
    void aSignUpFailsDuringAnOutage() {
        test.failNextSend(JobsException.Kind.UNAVAILABLE);
        assertThrows(SendException.class, () -> mailer.signUp("ada"));
    }
}
