package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each test with {@link JavaSenders} and its like in each language, which reach the cluster through a {@link PipelineProxy}. */
@NullMarked
@ParameterizedClass
@MethodSource("selected")
abstract class SenderScenarios extends Scenarios {
    static final int SENDERS = 1000;
    static final List<Integer> NO_PADDING = Collections.nCopies(SENDERS, 0);

    enum Api {
        JAVA(Language.JAVA),
        PYTHON(Language.PYTHON),
        ASYNCIO(Language.PYTHON),
        JAVASCRIPT(Language.JAVASCRIPT);

        final Language language;

        Api(final Language language) {
            this.language = language;
        }
    }

    final PipelineProxy proxy = new PipelineProxy();

    @Parameter
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    Api api;

    static Stream<Api> selected() {
        return Stream.of(Api.values()).filter(api -> Language.selected().contains(api.language));
    }

    @Override
    abstract ProxiedCluster cluster();

    @BeforeEach
    void createQueueAndOpenProxy() throws IOException {
        redis("XGROUP CREATE", queue, "workers 0 MKSTREAM");
        cluster().attach(proxy);
    }

    @AfterEach
    void closeProxy() throws IOException {
        proxy.close();
    }

    /** Starts a sender for each padding. */
    Driver startSenders(final int jobsEach, final List<Integer> paddings, final String... switches) {
        final String program = api == Api.JAVA ? JavaSenders.class.getName() : "senders";
        final ProcessBuilder builder = api.language.program(Installation.CURRENT, program);
        builder.command().addAll(List.of(queue, Integer.toString(jobsEach)));
        paddings.forEach(bytes -> builder.command().add(bytes.toString()));
        final Map<String, String> environment = new HashMap<>();
        environment.put("QUORUMLOG_SERVERS", cluster().servers());
        Stream.of(switches).forEach(name -> environment.put(name, "yes"));
        if (api == Api.ASYNCIO) {
            environment.put("ASYNCIO", "yes");
        }
        return launch(api.name(), builder, environment);
    }

    /** Checks that the queue has exactly these jobs, each under the ID that its sender got. */
    void assertStoredOnce(final List<String> results) {
        final List<String> stored = ((List<?>) redis("XRANGE", queue, "- +"))
                .stream().map(message -> nameAndId((List<?>) message)).toList();
        assertEquals(List.of(), firstMissing(results, stored), "results without such a job in the queue");
        assertEquals(List.of(), firstMissing(stored, results), "jobs whose ID no sender got");
    }

    private static String nameAndId(final List<?> message) {
        final List<?> fields = (List<?>) message.get(1);
        return fields.get(fields.indexOf("n") + 1) + " " + message.get(0);
    }

    private static List<String> firstMissing(final List<String> expected, final List<String> actual) {
        final Set<String> present = Set.copyOf(actual);
        return expected.stream().filter(job -> !present.contains(job)).limit(5).toList();
    }
}
