package io.quorumlog.spring;

import io.quorumlog.jobs.HandlerOptions;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobType;
import io.quorumlog.jobs.RetryPolicy;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;

/**
 * The values of a {@link JobListener} or a {@link DeadJobListener}, after placeholders and expressions.
 *
 * @param queues without repeats
 * @param type empty for the listener of all other jobs
 * @param chosenType the type itself, if an expression has given that instead of its name
 * @param attempts those of its retry policy, or 0
 */
record ListenerOptions(
        List<String> queues,
        String type,
        Optional<JobType<?>> chosenType,
        Optional<Integer> concurrency,
        ListenerOrder order,
        HandlerOptions route,
        int attempts) {
    private static final int MAX_CONCURRENCY = 10_000;

    static ListenerOptions of(final JobListener listener, final ConfigurableApplicationContext context) {
        final HandlerOptions retry = parseRetry(listener.retry(), context);
        final ListenerOptions common = of(listener.queues(), listener.type(), listener.timeLimit(), retry, context);
        final Optional<Integer> concurrency =
                optional(listener.concurrency(), context).map(ListenerOptions::parseConcurrency);
        final int attempts = optional(listener.retry().attempts(), context)
                .map(Integer::parseInt)
                .orElse(0);
        final List<Integer> weights = ListenerOrder.parseWeights(resolve(listener.weights(), context));
        final ListenerOrder order = new ListenerOrder(common.order.queues(), listener.rotate(), weights);
        return new ListenerOptions(
                common.queues, common.type, common.chosenType, concurrency, order, common.route, attempts);
    }

    static ListenerOptions of(final DeadJobListener listener, final ConfigurableApplicationContext context) {
        return of(listener.queues(), listener.type(), listener.timeLimit(), HandlerOptions.defaults(), context);
    }

    private static ListenerOptions of(
            final String[] givenQueues,
            final String givenType,
            final String timeLimit,
            final HandlerOptions retry,
            final ConfigurableApplicationContext context) {
        final List<String> queues = Stream.of(givenQueues)
                .flatMap(value -> names(resolve(value, context)))
                .toList();
        Assert.notEmpty(queues, "it needs at least one queue");
        queues.forEach(queue -> Assert.hasText(queue, "a queue's name is empty"));
        final Object type = resolve(givenType, context);
        final String typeName = type instanceof JobType<?> defined ? defined.name() : type.toString();
        Assert.isTrue(givenType.isEmpty() || !typeName.isEmpty(), "its type " + givenType + " is empty");
        return new ListenerOptions(
                queues.stream().distinct().toList(),
                typeName,
                type instanceof JobType<?> chosen ? Optional.of(chosen) : Optional.empty(),
                Optional.empty(),
                ListenerOrder.strict(queues),
                duration("timeLimit", timeLimit, context).map(retry::timeLimit).orElse(retry),
                /* attempts= */ 0);
    }

    /** Returns the types whose codecs may apply to the listener's jobs. */
    List<TypeDefinition> selectTypes(final List<TypeDefinition> beans) {
        if (chosenType.isPresent()) {
            return List.of(beans.stream()
                    .filter(bean -> bean.type().equals(chosenType.get()))
                    .findFirst()
                    .orElseGet(() -> new TypeDefinition(chosenType.get(), ResolvableType.NONE)));
        }
        return beans.stream()
                .filter(bean -> type.isEmpty() || type.equals(bean.type().name()))
                .toList();
    }

    private static Object resolve(final String value, final ConfigurableApplicationContext context) {
        final String text = context.getEnvironment().resolveRequiredPlaceholders(value);
        final ConfigurableListableBeanFactory beans = context.getBeanFactory();
        final BeanExpressionResolver resolver = beans.getBeanExpressionResolver();
        final Object result = resolver == null ? text : resolver.evaluate(text, new BeanExpressionContext(beans, null));
        return Objects.requireNonNullElse(result, "");
    }

    private static Optional<String> optional(final String value, final ConfigurableApplicationContext context) {
        return Optional.of(resolve(value, context).toString()).filter(text -> !text.isEmpty());
    }

    private static Stream<String> names(final Object value) {
        if (value instanceof String text) {
            return text.contains(",") ? names(text.split(",", -1)) : Stream.of(text);
        }
        if (value instanceof Collection<?> collection) {
            return names(collection.toArray());
        }
        return value instanceof Object[] array ? Stream.of(array).map(ListenerOptions::name) : Stream.of(name(value));
    }

    private static String name(final Object value) {
        if (value instanceof JobQueue queue) {
            return queue.name();
        }
        Assert.isTrue(value instanceof String, "a queue must be a name or a JobQueue, but is " + value);
        return value.toString().strip();
    }

    private static int parseConcurrency(final String text) {
        final int count = Integer.parseInt(text);
        Assert.isTrue(
                count >= 1 && count <= MAX_CONCURRENCY, "the concurrency must be from 1 to 10,000, but is " + count);
        return count;
    }

    private static HandlerOptions parseRetry(final JobRetry retry, final ConfigurableApplicationContext context) {
        final boolean isUnset = Stream.of(retry.delay(), retry.attempts(), retry.maxDelay(), retry.jitter())
                .allMatch(value -> optional(value, context).isEmpty());
        if (isUnset && retry.rejectOn().length == 0) {
            return HandlerOptions.defaults();
        }
        RetryPolicy policy = optional(retry.attempts(), context)
                .map(Integer::parseInt)
                .map(RetryPolicy::attempts)
                .orElseGet(RetryPolicy::defaults);
        policy = duration("delay", retry.delay(), context).map(policy::delay).orElse(policy);
        policy = duration("maxDelay", retry.maxDelay(), context)
                .map(policy::maxDelay)
                .orElse(policy);
        policy = optional(retry.jitter(), context)
                .map(Double::parseDouble)
                .map(policy::jitter)
                .orElse(policy);
        for (final Class<? extends Throwable> type : retry.rejectOn()) {
            policy = policy.rejectOn(type);
        }
        return HandlerOptions.retry(policy);
    }

    private static Optional<Duration> duration(
            final String name, final String value, final ConfigurableApplicationContext context) {
        return optional(value, context).map(text -> {
            Assert.isTrue(!text.matches("\\d+"), name + " needs a unit, such as 30s");
            return DurationStyle.detectAndParse(text);
        });
    }
}
