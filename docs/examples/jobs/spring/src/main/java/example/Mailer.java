package example;

import io.quorumlog.jobs.JobType;
import io.quorumlog.spring.JobJson;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Runs three types of job from one queue. Each argument signs up an account, and --export=ACCOUNT exports one. */
@SpringBootApplication
public class Mailer {
    record Welcome(String account) {}

    record Coupon(String account, int percentOff) {}

    @Bean
    JobType<Welcome> welcome(JobJson json) {
        return json.type("welcome", Welcome.class).field("account", Welcome::account);
    }

    @Bean
    JobType<Coupon> coupon(JobJson json) {
        return json.type("coupon", Coupon.class).field("account", Coupon::account);
    }

    @Bean
    ApplicationRunner signUpArguments(SignUp signUp) {
        return arguments -> arguments.getNonOptionArgs().forEach(signUp::register);
    }

    @Bean
    ApplicationRunner exportArguments(Exports exports) {
        return arguments -> {
            if (arguments.containsOption("export")) {
                arguments.getOptionValues("export").forEach(exports::start);
            }
        };
    }

    public static void main(String[] args) {
        SpringApplication.run(Mailer.class, args);
    }
}
