package io.quorumlog.spring;

import io.quorumlog.jobs.Death;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.i18n.LocaleContext;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

/** Calls a listener through the bean's proxy, so that annotations such as {@code @Transactional} apply. */
final class ListenerMethod implements JobHandler {
    /** The parameters that are not the payload. */
    private static final Map<Type, Function<Job, Object>> CONTEXT =
            Map.of(Job.class, job -> job, Death.class, job -> job.death().orElseThrow());

    private final Object bean;
    private final Method method;
    private final List<Function<Job, Object>> arguments = new ArrayList<>();

    ListenerMethod(final Object bean, final Method declared, final List<TypeDefinition> types, final JobJson json) {
        this.bean = bean;
        final Class<?> type = AopUtils.getTargetClass(bean);
        final List<Type> parameters = Arrays.stream(declared.getGenericParameterTypes())
                .map(parameter -> GenericTypeResolver.resolveType(parameter, type))
                .toList();
        Assert.isTrue(
                declared.getReturnType() == void.class
                        && !AnnotatedElementUtils.hasAnnotation(declared, Async.class)
                        && !AnnotatedElementUtils.hasAnnotation(type, Async.class),
                "it must return void and not be asynchronous, because its job is finished when it returns;"
                        + " to store a tracked job's result, take the Job as a parameter and call setResult");
        Assert.isTrue(
                parameters.stream()
                                .filter(parameter -> !CONTEXT.containsKey(parameter))
                                .count()
                        <= 1,
                "it can take a Job and one payload");
        Assert.isTrue(
                !AopUtils.isCglibProxy(bean) || !Modifier.isFinal(declared.getModifiers()),
                "it must not be final, because its bean has a proxy");
        method = AopUtils.selectInvocableMethod(declared, bean.getClass());
        ReflectionUtils.makeAccessible(method);
        for (final Type parameter : parameters) {
            arguments.add(
                    CONTEXT.containsKey(parameter)
                            ? CONTEXT.get(parameter)
                            : new PayloadReader(parameter, types, json)::read);
        }
    }

    @Override
    public void handle(final Job job) throws Exception {
        final LocaleContext locale = LocaleContextHolder.getLocaleContext();
        try {
            method.invoke(
                    bean,
                    arguments.stream().map(argument -> argument.apply(job)).toArray());
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getTargetException());
        } finally {
            // The thread's next job must not inherit this one's language.
            LocaleContextHolder.setLocaleContext(locale);
        }
    }
}
