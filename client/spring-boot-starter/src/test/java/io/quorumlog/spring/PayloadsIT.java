package io.quorumlog.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobCodec;
import io.quorumlog.jobs.JobType;
import io.quorumlog.jobs.Middleware;
import io.quorumlog.jobs.TestJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** The job types use snake case, and the application's Jackson does not. */
@Tag("slow")
class PayloadsIT {
    private static final JsonMapper SNAKE_CASE = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .build();
    private static final String MAIL = "{\"first_name\":\"codec\",\"firstName\":\"jackson\"}";

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(
            Types.class, Listeners.class, Swallowing.class, WithoutClusterIT.Recording.class);

    interface Message {}

    record Mail(String firstName) implements Message {}

    record Box<T>(T content) {}

    static class Types {
        private static <T> JobType<T> type(final String name, final TypeReference<T> payload) {
            return JobType.of(
                    name, JobCodec.of(SNAKE_CASE::writeValueAsString, text -> SNAKE_CASE.readValue(text, payload)));
        }

        @Bean
        JobType<Mail> mail() {
            return new JobJson(SNAKE_CASE).type("mail", Mail.class);
        }

        @Bean
        JobType<?> undeclared() {
            return new JobJson(SNAKE_CASE).type("undeclared", Mail.class);
        }

        @Bean
        JobType<Message> message() {
            return new JobJson(SNAKE_CASE).type("message", Message.class);
        }

        @Bean
        JobType<Integer> number() {
            return new JobJson(SNAKE_CASE).type("number", Integer.class);
        }

        @Bean
        JobType<List<Box<Mail>>> boxes() {
            return type("boxes", new TypeReference<List<Box<Mail>>>() {});
        }

        @Bean
        JobType<List<Box<?>>> anyBoxes() {
            return type("any-boxes", new TypeReference<List<Box<?>>>() {});
        }

        @Bean
        JobType<?> raw() {
            return new JobJson(SNAKE_CASE).type("raw", Object.class);
        }
    }

    static class Listeners {
        final List<String> seen = new ArrayList<>();

        @JobListener(queues = "named", type = "mail")
        void named(final Mail mail) {
            seen.add(mail.firstName());
        }

        @JobListener(queues = "chosen", type = "#{@mail}")
        void chosen(final Mail mail) {
            seen.add(mail.firstName());
        }

        @JobListener(queues = "any")
        void any(final Mail mail) {
            seen.add(mail.firstName());
        }

        @JobListener(queues = "list")
        void list(final List<Box<Mail>> boxes) {
            seen.add(boxes.get(0).content().firstName());
        }

        @JobListener(queues = "map")
        void map(final Map<String, Mail> mails) {
            mails.values().forEach(mail -> seen.add(mail.firstName()));
        }

        @JobListener(queues = "manual")
        void manual(final Job job) {
            seen.add(new JobJson(SNAKE_CASE).read(job, Mail.class).firstName());
            throw new IllegalStateException("the listener's own error");
        }
    }

    static class Swallowing implements Middleware {
        @Override
        public void run(final Job job, final Next next) {
            try {
                next.run();
            } catch (Exception expected) {
                // This stands for middleware that only logs errors.
            }
        }
    }

    @AfterEach
    void closeApplication() {
        context.close();
    }

    private List<String> run(final String queue, final String type, final String data) throws Exception {
        final TestJobs test = context.getBean(TestJobs.class);
        test.jobs().queue(queue).send(Map.of("job-type", type, "data", data));
        test.drain(queue, context.getBean(JobListeners.class)::handle);
        return context.getBean(Listeners.class).seen;
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            named,  mail,       MAIL,               codec
            chosen, mail,       MAIL,               codec
            any,    mail,       MAIL,               codec
            any,    undeclared, MAIL,               codec
            list,   boxes,      [{"content":MAIL}], codec
            any,    unknown,    MAIL,               jackson
            any,    number,     MAIL,               jackson
            any,    message,    MAIL,               jackson
            any,    raw,        MAIL,               jackson
            list,   raw,        [{"content":MAIL}], jackson
            list,   any-boxes,  [{"content":MAIL}], jackson
            map,    raw,        {"a":MAIL},         jackson
            """)
    void theCodecOfTheTypeAppliesWhereItsResultFits(
            final String queue, final String type, final String data, final String decoder) throws Exception {
        assertEquals(List.of(decoder), run(queue, type, data.replace("MAIL", MAIL)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"named", "list", "manual"})
    void middlewareCannotFinishAnUndecodableJob(final String queue) {
        assertThrows(JacksonException.class, () -> run(queue, "mail", "not JSON"));
    }

    @Test
    void jacksonDoesNotGetAPayloadThatTheCodecRefuses() {
        assertThrows(JacksonException.class, () -> run("any", "undeclared", "{\"first_name\":[]}"));
    }

    @Test
    void middlewareCannotFinishAJobWhoseListenerFails() {
        assertThrows(IllegalStateException.class, () -> run("manual", "mail", MAIL));
        assertEquals(List.of("codec"), context.getBean(Listeners.class).seen);
    }
}
