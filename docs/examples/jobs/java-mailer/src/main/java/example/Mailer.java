package example;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.quorumlog.jobs.JobCodec;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobRouter;
import io.quorumlog.jobs.JobType;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.QueueOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.databind.json.JsonMapper;

/** Runs three types of job from one queue. Each argument signs up an account. */
public final class Mailer {
    record Welcome(String account) {}

    record Coupon(String account, int percentOff) {}

    record Reminder(String account) {}

    static final JobType<Welcome> WELCOME = type("welcome", Welcome.class).field("account", Welcome::account);
    static final JobType<Coupon> COUPON = type("coupon", Coupon.class).field("account", Coupon::account);
    static final JobType<Reminder> REMINDER = type("reminder", Reminder.class).field("account", Reminder::account);

    final JobQueue mail;

    Mailer(Jobs jobs) {
        mail = jobs.declare("mail", QueueOptions.defaults().orderBy("account").lazy());
    }

    private static <T> JobType<T> type(String name, Class<T> payload) {
        JsonMapper mapper = JsonMapper.shared();
        return JobType.of(name, JobCodec.of(mapper::writeValueAsString, text -> mapper.readValue(text, payload)));
    }

    void signUp(String account) {
        mail.send(WELCOME.job(new Welcome(account)));
        mail.schedule("remind:" + account, Duration.ofDays(3), REMINDER.job(new Reminder(account)));
    }

    void onFirstOrder(String account) {
        mail.cancel("remind:" + account);
    }

    static JobRouter router(Consumer<String> deliver) {
        return new JobRouter()
                .on(WELCOME, (welcome, job) -> {
                    deliver.accept("Welcome, " + welcome.account());
                    job.followUp("mail", COUPON.job(new Coupon(welcome.account(), 10)));
                })
                .on(COUPON, (coupon, job) -> deliver.accept(coupon.percentOff() + "% off for " + coupon.account()))
                .on(REMINDER, (reminder, job) -> deliver.accept("Come back, " + reminder.account()));
    }

    public static void main(String[] accounts) {
        try (Jobs jobs = Jobs.connect(List.of(new Tracing(GlobalOpenTelemetry.get())))) {
            Mailer mailer = new Mailer(jobs);
            List.of(accounts).forEach(mailer::signUp);
            jobs.worker(mailer.mail).concurrency(8).run(router(System.out::println));
        }
    }
}
