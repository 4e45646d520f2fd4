package io.quorumlog.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.util.Assert;

/** Watches lazy beans whose declared type may hide a listener. Creating them to find out could fail an application that never uses them. */
final class HiddenListeners implements BeanPostProcessor {
    private static final Log LOG = LogFactory.getLog(HiddenListeners.class);
    private static final String REMEDY =
            "make the bean's class the return type of its @Bean method, or add @Lazy(false)";

    private final Set<String> uncreated;

    private HiddenListeners(final Set<String> uncreated) {
        this.uncreated = uncreated;
    }

    /** Names the likely beans now, because they may never be created, and refuses each that later turns out to have a listener. */
    static void watch(final ConfigurableListableBeanFactory beans, final Set<String> uncreated) {
        final List<String> unknown =
                uncreated.stream().filter(name -> hidesItsClass(beans, name)).toList();
        if (!unknown.isEmpty()) {
            LOG.warn("the classes of the lazy beans " + unknown + " are unknown, so a @JobListener in them will not"
                    + " start; if one has a listener, " + REMEDY);
        }
        beans.addBeanPostProcessor(new HiddenListeners(uncreated));
    }

    private static boolean hidesItsClass(final ConfigurableListableBeanFactory beans, final String name) {
        if (!(beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition bean)
                || !isCreatedByApplication(bean)) {
            return false;
        }
        final Class<?> type = Objects.requireNonNullElse(beans.getType(name, false), Object.class);
        return type == Object.class
                || (Modifier.isAbstract(type.getModifiers()) && !type.isArray() && !type.isPrimitive());
    }

    private static boolean isCreatedByApplication(final RootBeanDefinition bean) {
        final Method factory = bean.getResolvedFactoryMethod();
        if (factory == null) {
            return bean.getInstanceSupplier() != null
                    && !isFromLibrary(bean.getResolvableType().toClass());
        }
        return !isFromLibrary(factory.getDeclaringClass());
    }

    private static boolean isFromLibrary(final Class<?> type) {
        return type.getName().startsWith("org.springframework.")
                || type.getNestHost().isAnnotationPresent(AutoConfiguration.class);
    }

    @Override
    public Object postProcessBeforeInitialization(final Object bean, final String name) {
        if (uncreated.contains(name)) {
            final Set<Method> listeners = JobListeners.listenersOf(AopUtils.getTargetClass(bean));
            Assert.state(
                    listeners.isEmpty(),
                    () -> "the listeners " + listeners + " can't start, because their bean is lazy; " + REMEDY);
        }
        return bean;
    }
}
