package example;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;
import static org.mockito.Mockito.when;

import example.Mailer.Welcome;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobType;
import io.quorumlog.jobs.Jobs;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest
class MockitoTest {
    @MockitoBean
    Jobs jobs;

    @Test
    void aSignUpSendsAWelcome(@Autowired SignUp signUp, @Autowired JobType<Welcome> welcome) {
        verifyNoInteractions(jobs);
        JobQueue mail = mock(JobQueue.class);
        when(jobs.queue("mail")).thenReturn(mail);
        signUp.register("ada");
        verify(mail).send(welcome.job(new Welcome("ada")));
    }
}
