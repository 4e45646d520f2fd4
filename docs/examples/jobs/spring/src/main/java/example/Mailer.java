package example;

import io.quorumlog.jobs.Jobs;
import io.quorumlog.spring.JobJson;
import io.quorumlog.spring.JobListener;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class Mailer {
    record Mail(String to, String subject) {}

    @JobListener(queues = "mail", concurrency = "8")
    void deliver(Mail mail) {
        System.out.println("delivering " + mail.subject() + " to " + mail.to());
    }

    @Bean
    ApplicationRunner welcome(Jobs jobs, JobJson json) {
        return arguments -> jobs.queue("mail").send(json.fields(new Mail("ada", "Welcome")));
    }

    public static void main(String[] args) {
        SpringApplication.run(Mailer.class, args);
    }
}
