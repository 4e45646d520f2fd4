package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.mockito.Mockito.verify;

import example.Mailer.Coupon;
import example.Mailer.Welcome;
import io.quorumlog.jobs.JobType;
import io.quorumlog.jobs.TestJobs;
import io.quorumlog.spring.AutoConfigureTestJobs;
import io.quorumlog.spring.JobListeners;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

/** Needs no cluster. */
@SpringBootTest(properties = "spring.jackson.property-naming-strategy=SNAKE_CASE")
@AutoConfigureTestJobs
class MailerTest {
    @Autowired
    TestJobs test;

    @Autowired
    JobListeners listeners;

    @MockitoSpyBean
    MailListeners mail;

    @BeforeEach
    void forgetJobs() {
        test.clear();
    }

    @Test
    void aSignUpLeadsToACoupon(@Autowired SignUp signUp, @Autowired JobType<Welcome> welcome) throws Exception {
        signUp.register("ada");
        assertEquals(new Welcome("ada"), welcome.payload(test.recorded("mail").get(0).job()));
        test.drain("mail", listeners::handle);
        verify(mail).offer(new Coupon("ada", 10));
    }

    @Test
    void payloadsFollowTheJacksonProperties(@Autowired JobType<Coupon> coupon) {
        assertEquals("{\"account\":\"ada\",\"percent_off\":5}", coupon.job(new Coupon("ada", 5)).get("data"));
    }
}
