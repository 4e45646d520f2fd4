package example;

import example.Mailer.Welcome;
import io.quorumlog.jobs.JobType;
import io.quorumlog.jobs.Jobs;
import org.springframework.stereotype.Service;

@Service
class SignUp {
    private final Jobs jobs;
    private final JobType<Welcome> welcome;

    SignUp(Jobs jobs, JobType<Welcome> welcome) {
        this.jobs = jobs;
        this.welcome = welcome;
    }

    void register(String account) {
        jobs.queue("mail").send(welcome.job(new Welcome(account)));
    }
}
