package io.quorumlog.spring;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/** Registers the health indicator on Spring Boot 3. It uses reflection, because one build can't have both versions of Actuator. */
final class Boot3Health implements ImportBeanDefinitionRegistrar {
    private static final String INDICATOR = "org.springframework.boot.actuate.health.HealthIndicator";

    private final BeanFactory beans;
    private final Environment environment;

    Boot3Health(final BeanFactory beans, final Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    @Override
    public void registerBeanDefinitions(final AnnotationMetadata metadata, final BeanDefinitionRegistry registry) {
        final boolean byDefault = environment.getProperty("management.health.defaults.enabled", Boolean.class, true);
        final boolean isEnabled =
                environment.getProperty("management.health.quorumlog.enabled", Boolean.class, byDefault);
        if (isEnabled && Libraries.has(INDICATOR)) {
            final Class<?> type = ClassUtils.resolveClassName(INDICATOR, Boot3Health.class.getClassLoader());
            final RootBeanDefinition definition = new RootBeanDefinition(type);
            definition.setInstanceSupplier(
                    () -> Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this::invoke));
            registry.registerBeanDefinition("quorumlogHealthIndicator", definition);
        }
    }

    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    private Object invoke(final Object proxy, final Method method, final Object[] arguments) throws Throwable {
        if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        }
        return switch (method.getName()) {
            case "health" -> health(method.getReturnType());
            case "equals" -> proxy == arguments[0];
            default -> method.invoke(this, arguments);
        };
    }

    private Object health(final Class<?> healthClass) throws ReflectiveOperationException {
        final JobHealth health = JobHealth.check(beans);
        final Object builder = healthClass.getMethod("status", String.class).invoke(null, health.status());
        builder.getClass().getMethod("withDetails", Map.class).invoke(builder, health.details());
        return builder.getClass().getMethod("build").invoke(builder);
    }
}
