package io.quorumlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobType;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.TestJobs;
import java.io.IOException;
import java.sql.SQLException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import tools.jackson.databind.json.JsonMapper;

/** Starts applications with the test client. */
@Tag("slow")
class WithoutClusterIT {
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    @AutoConfigureTestJobs
    static class Recording {}

    record Mail(String to) {}

    static class Mailer {
        final List<String> seen = new ArrayList<>();

        @Bean
        JobType<Mail> welcome(final JobJson json) {
            return json.type("welcome", Mail.class);
        }

        @JobListener(queues = "${queues:urgent,bulk}", type = "#{@welcome}", concurrency = "#{2 * 4}")
        void greet(final Mail mail) {
            seen.add("welcome " + mail.to());
            MDC.put("user", mail.to());
        }

        @JobListener(
                queues = {"urgent", "bulk"},
                concurrency = "${threads:}",
                timeLimit = "${limit:}")
        void other(final Mail mail) {
            seen.add("other " + mail.to() + " " + MDC.get("user"));
        }

        @JobListener(queues = "urgent,bulk", type = "${type:digest}")
        void digest() {
            seen.add("digest");
        }
    }

    private void start(final Class<?> bean, final String... properties) {
        TestPropertyValues.of(properties).applyTo(context);
        context.register(bean, Recording.class);
        context.refresh();
    }

    @AfterEach
    void closeApplication() {
        context.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "urgent, bulk",
                "#{'urgent;bulk'.split(';')}",
                "#{{'urgent', 'bulk'}}",
                "urgent,#{true ? 'bulk' : 'x'}"
            })
    void listenersShareTheirQueuesByTypeAndNotByParameter(final String queues) throws Exception {
        start(Mailer.class, "queues=" + queues);
        final JobJson json = context.getBean(JobJson.class);
        final JobQueue bulk = context.getBean(Jobs.class).queue("bulk");
        bulk.send(json.type("welcome", Mail.class).job(new Mail("zoë")));
        bulk.send(json.fields(new Mail("bob")));
        bulk.send(Map.of("job-type", "digest"));
        context.getBean(TestJobs.class).drain("bulk", context.getBean(JobListeners.class)::handle);
        assertEquals(List.of("welcome zoë", "other bob null", "digest"), context.getBean(Mailer.class).seen);
    }

    @ParameterizedTest
    @CsvSource({
        "queues=bulk,the same queues",
        "queues=#{null},name is empty",
        "queues=#{@welcome},a name or a JobQueue",
        "threads=1,another concurrency",
        "limit=1,timeLimit needs a unit",
        "type=welcome,different types",
        "type=,is empty"
    })
    void wrongOrConflictingListenersFailTheStart(final String property, final String expected) {
        final Exception error = assertThrows(IllegalStateException.class, () -> start(Mailer.class, property));
        assertTrue(error.toString().contains(expected), error::toString);
    }

    static class Weighted {
        @JobListener(queues = "${queues:urgent,bulk}", type = "a", weights = "${weights:3, 1}")
        void first() {}

        @JobListener(queues = "${other-queues:urgent,bulk}", type = "b", weights = "${other-weights:}")
        void second() {}
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "3,1", " 3 , 1 ", "#{{3, 1}}", "#{new int[] {3, 1}}"})
    void listenersMayRepeatTheirWorkersWeightsInAnyForm(final String weights) {
        start(Weighted.class, "other-weights=" + weights);
        assertTrue(context.isActive());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "other-weights=1,3 | with other weights",
                "weights=3 | weights needs one number for each of the queues [urgent, bulk], but has 1",
                "weights=3,0 | weights must be whole numbers from 1 to 1,000, but one is '0'",
                "weights=1001,1 | weights must be whole numbers",
                "weights=3,1, | weights must be whole numbers",
                "weights=1.5,1 | weights must be whole numbers",
                "weights=3:1 | weights must be whole numbers",
                "weights=99999999999,1 | weights must be whole numbers",
                "queues=urgent,bulk,urgent | with weights, name each queue only once",
                "other-queues=urgent,urgent,bulk | with weights, name each queue only once"
            })
    void wrongWeightsNameTheirListenerAlsoWithoutWorkers(final String property, final String expected) {
        final Exception error = assertThrows(
                IllegalStateException.class, () -> start(Weighted.class, property, "quorumlog.workers-enabled=false"));
        assertTrue(Stream.of("$Weighted.", expected).allMatch(error.toString()::contains), error::toString);
    }

    static class Rotating extends Weighted {
        @JobListener(queues = "urgent,bulk", type = "c", rotate = true)
        void third() {}

        @JobListener(queues = "urgent,bulk", type = "d", rotate = true)
        void fourth() {}
    }

    @Test
    void weightsExcludeTheRotateOfAnotherListener() {
        final Exception error = assertThrows(IllegalStateException.class, () -> start(Rotating.class));
        assertTrue(error.toString().contains("weights and rotate"), error::toString);
    }

    @Test
    void rotateFailsTheStartIfAnyListenerRepeatsAQueueAlsoWithoutWorkers() {
        final Exception error = assertThrows(
                IllegalStateException.class,
                () -> start(
                        Rotating.class, "weights=", "queues=urgent,urgent,bulk", "quorumlog.workers-enabled=false"));
        assertTrue(error.toString().matches(".*with rotate, name each queue only once.* weights.*"), error::toString);
    }

    @Test
    void listenersWithoutRepeatsMayRotate() {
        start(Rotating.class, "weights=");
        assertTrue(context.isActive());
    }

    @EnableTransactionManagement
    @Transactional
    static class Commits {
        @JobListener(queues = "a")
        void transfer() throws Exception {}
    }

    @EnableTransactionManagement
    static class CommitsDespiteARule {
        @JobListener(queues = "a")
        @Transactional(rollbackFor = IOException.class)
        void transfer() throws InterruptedException {}
    }

    @EnableTransactionManagement
    static class CommitsForADeadJob {
        @JobListener(queues = "a")
        void run() {}

        @DeadJobListener(queues = "a")
        @Transactional
        void transfer() throws InterruptedException {}
    }

    /** An interrupted channel throws a {@link java.nio.channels.ClosedByInterruptException}. */
    @EnableTransactionManagement
    static class CommitsAfterIo {
        @JobListener(queues = "a")
        @Transactional
        void transfer() throws IOException {}
    }

    @EnableTransactionManagement
    static class CommitsAfterAQuery {
        @JobListener(queues = "a")
        @Transactional(rollbackFor = InterruptedException.class)
        void transfer() throws InterruptedException, SQLException {}
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Commits.class,
                CommitsDespiteARule.class,
                CommitsForADeadJob.class,
                CommitsAfterIo.class,
                CommitsAfterAQuery.class
            })
    void aListenerThatWouldCommitOnAnInterruptFailsTheStart(final Class<?> bean) {
        final Exception error = assertThrows(IllegalStateException.class, () -> start(bean));
        assertTrue(error.toString().matches(".*transfer\\(\\).*rollbackFor = Exception.class.*"), error::toString);
    }

    @EnableTransactionManagement
    @Transactional
    static class Transactions {
        @JobListener(queues = "c")
        @Transactional(rollbackFor = Exception.class)
        void safeByRule() throws Exception {}

        @JobListener(queues = "d")
        void safeBySignature() throws IllegalStateException, AssertionError {}

        @JobListener(queues = "f")
        @Transactional(rollbackFor = Exception.class, noRollbackFor = ParseException.class)
        void commitsOnPurpose() throws IOException, ParseException {}

        @JobListener(queues = "e")
        @Transactional(readOnly = true)
        void safeByReading() throws Exception {}
    }

    @Test
    void otherTransactionalListenersStart() {
        start(Transactions.class);
        assertTrue(context.isActive());
    }

    private void startWithRecurringData(final String data) throws IOException {
        final String yaml = "quorumlog.recurring.digest: {queue: bulk, every: 1h, fields: {data: " + data + "}}";
        new YamlPropertySourceLoader()
                .load("yaml", new ByteArrayResource(yaml.getBytes(UTF_8)))
                .forEach(context.getEnvironment().getPropertySources()::addFirst);
        start(Mailer.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"to\": \"staff\"}", "[1, 2]", "[]"})
    void unquotedJsonInYamlFailsTheStart(final String data) {
        final Exception error = assertThrows(IllegalArgumentException.class, () -> startWithRecurringData(data));
        assertTrue(error.toString().matches(".*recurring.digest .*put the JSON in quotes.*"), error::toString);
    }

    @Test
    void quotedJsonInYamlIsRegistered() throws IOException {
        startWithRecurringData("'{\"to\": \"staff\"}'");
        assertEquals(
                Optional.of("digest"),
                context.getBean(TestJobs.class).recorded("bulk").get(0).key());
    }

    static class Twins {
        @Bean
        JobType<Mail> first(final JobJson json) {
            return json.type("twin", Mail.class);
        }

        @Bean
        JobType<Mail> second(final JobJson json) {
            return json.type("twin", Mail.class);
        }

        @JobListener(queues = "a", type = "${type}")
        void read(final Mail mail) {}
    }

    @Test
    void aListenerThatTwoCodecsFitFailsTheStart() {
        final Exception error = assertThrows(IllegalStateException.class, () -> start(Twins.class, "type=twin"));
        assertTrue(
                error.toString().matches(".*Twins.read.*several beans define the job type 'twin'.*"), error::toString);
    }

    @Test
    void aListenerMayChooseOneOfTwoCodecs() {
        start(Twins.class, "type=#{@second}");
        assertTrue(context.isActive());
    }

    @Test
    void equalPayloadsGiveEqualFieldsThatAreStillBytes() {
        final JobJson json = new JobJson(JsonMapper.shared());
        final Map<String, Object> fields = json.fields(new Mail("ada"));
        assertEquals(fields, json.fields(new Mail("ada")));
        assertEquals(fields.hashCode(), json.fields(new Mail("ada")).hashCode());
        assertNotEquals(fields, json.fields(new Mail("bob")));
        assertTrue(fields.get("data") instanceof byte[]);
    }

    static class Translator {
        @JobListener(queues = "texts")
        void translate() {
            assertNull(LocaleContextHolder.getLocaleContext());
            LocaleContextHolder.setLocale(Locale.FRENCH);
        }
    }

    @Test
    void aJobDoesNotInheritTheLanguageOfTheOneBefore() throws Exception {
        start(Translator.class);
        context.getBean(Jobs.class).queue("texts").sendAll(List.of(Map.of(), Map.of()));
        assertEquals(2, context.getBean(TestJobs.class).drain("texts", context.getBean(JobListeners.class)::handle));
    }
}
