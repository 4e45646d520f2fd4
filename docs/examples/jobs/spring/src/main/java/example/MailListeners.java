package example;

import example.Mailer.Coupon;
import example.Mailer.Welcome;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobType;
import io.quorumlog.spring.JobListener;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

@Component
class MailListeners {
    private static final Logger log = LoggerFactory.getLogger(MailListeners.class);

    private final JobType<Coupon> coupon;

    MailListeners(JobType<Coupon> coupon) {
        this.coupon = coupon;
    }

    @JobListener(queues = "mail", type = "welcome", concurrency = "8")
    void greet(Welcome welcome, Job job) {
        log.info("welcoming {}", welcome.account());
        job.followUp("mail", coupon.job(new Coupon(welcome.account(), 10)));
    }

    @JobListener(queues = "mail", type = "coupon")
    void offer(Coupon offer) {
        log.info("offering {}% to {}", offer.percentOff(), offer.account());
    }

    @JobListener(queues = "mail", type = "digest")
    void digest(List<String> readers) {
        log.info("sending the digest to {}", readers);
    }
}
