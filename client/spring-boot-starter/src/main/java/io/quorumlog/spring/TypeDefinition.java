package io.quorumlog.spring;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobType;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * A job type of the application, which decodes a payload for the parameters that its result fits.
 *
 * @param payload the payload's type, as far as the bean declares it
 */
record TypeDefinition(JobType<?> type, ResolvableType payload) {
    static List<TypeDefinition> ofBeans(final ConfigurableListableBeanFactory beans) {
        return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, JobType.class))
                .filter(name -> beans.getBean(name) instanceof JobType<?>) // A @Bean method may return null.
                .map(name -> new TypeDefinition(
                        (JobType<?>) beans.getBean(name),
                        declaredType(beans, name).getGeneric()))
                .toList();
    }

    private static ResolvableType declaredType(final ConfigurableListableBeanFactory beans, final String name) {
        try {
            final BeanDefinition bean = beans.getMergedBeanDefinition(name);
            final Method factory = bean instanceof RootBeanDefinition root ? root.getResolvedFactoryMethod() : null;
            final ResolvableType type =
                    factory == null ? bean.getResolvableType() : ResolvableType.forMethodReturnType(factory);
            return type.as(JobType.class);
        } catch (NoSuchBeanDefinitionException e) {
            // The bean was registered as an instance.
            return ResolvableType.NONE;
        }
    }

    /** If not, the codec must not run, because it could refuse a payload that the listener accepts. */
    boolean mayFit(final ResolvableType parameter) {
        return ClassUtils.isAssignable(parameter.toClass(), payload.toClass())
                || ClassUtils.isAssignable(payload.toClass(), parameter.toClass());
    }

    /** Returns the job's payload if it fits the parameter. */
    Optional<Object> decode(final Job job, final ResolvableType parameter) {
        try {
            return Optional.<Object>ofNullable(type.payload(job)).filter(value -> fits(value, payload, parameter));
        } catch (IllegalArgumentException e) {
            if (isInvalidDefinition(e) && !parameter.toClass().isAssignableFrom(payload.toClass())) {
                // The type names an interface that Jackson can only write, and the listener names the class to read.
                return Optional.empty();
            }
            // Middleware that catches Jackson's errors must get them with or without a job type.
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Goes by name, because either version of Jackson can be absent. */
    private static boolean isInvalidDefinition(final Throwable error) {
        return NestedExceptionUtils.getMostSpecificCause(error)
                .getClass()
                .getSimpleName()
                .equals("InvalidDefinitionException");
    }

    /** The class is not enough: a codec for {@code List.class} returns a list of maps, which is no {@code List<Mail>}. */
    private static boolean fits(
            final @Nullable Object value, final ResolvableType declared, final ResolvableType wanted) {
        if (value == null || wanted.toClass() == Object.class) {
            return true;
        }
        if (!ClassUtils.isAssignableValue(wanted.toClass(), value)) {
            return false;
        }
        if (value instanceof Collection<?> elements) {
            return allFit(
                    elements,
                    declared.as(Iterable.class).getGeneric(),
                    wanted.as(Iterable.class).getGeneric());
        }
        if (value instanceof Map<?, ?> map) {
            return allFit(
                            map.keySet(),
                            declared.asMap().getGeneric(0),
                            wanted.asMap().getGeneric(0))
                    && allFit(
                            map.values(),
                            declared.asMap().getGeneric(1),
                            wanted.asMap().getGeneric(1));
        }
        final boolean isUnconstrained =
                Stream.of(wanted.getGenerics()).allMatch(argument -> argument.toClass() == Object.class);
        return isUnconstrained || (!declared.hasUnresolvableGenerics() && wanted.isAssignableFrom(declared));
    }

    private static boolean allFit(
            final Collection<?> values, final ResolvableType declared, final ResolvableType wanted) {
        return values.stream().allMatch(value -> fits(value, declared, wanted));
    }
}
