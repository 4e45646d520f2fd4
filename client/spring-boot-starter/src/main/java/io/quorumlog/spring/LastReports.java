package io.quorumlog.spring;

import io.quorumlog.jobs.Jobs;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Lets a listener's job be reported if another bean, such as a pool, has waited for it after the grace period. As a post-processor, it is
 * created before the application's beans, and so is destroyed after them, just before the JVM halts.
 */
final class LastReports implements BeanFactoryPostProcessor, DisposableBean {
    @Override
    public void postProcessBeanFactory(final ConfigurableListableBeanFactory beans) {
        // Only the time of its creation matters.
    }

    @Override
    public void destroy() {
        Jobs.awaitLastReports();
    }
}
