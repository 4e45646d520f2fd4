package io.quorumlog.spring;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.DependsOn;

@ExtendWith(OutputCaptureExtension.class)
class LazyListenersIT extends Applications {
    private static final String[] LAZY = {"spring.main.lazy-initialization=true", "logging.level.root=warn"};

    interface Service {}

    static class Mailer implements Service {
        @JobListener(queues = "${q}")
        void deliver() {
            events.add("delivered");
        }
    }

    static class Unused {
        @Bean
        Service mailer() {
            return new Mailer();
        }
    }

    @Test
    void aBeanWhoseListenerAppearsTooLateIsRefused(final CapturedOutput output) {
        final var context = start(Unused.class, LAZY);
        assertHas(output.getAll(), "the lazy beans [mailer] are unknown", "@Lazy(false)");
        assertFalse(context.getBeanFactory().containsSingleton("mailer"));
        final Exception error = assertThrows(BeanCreationException.class, () -> context.getBean(Service.class));
        assertHas(error.toString(), "Mailer.deliver()", "@Lazy(false)");
    }

    interface Auditor {
        @JobListener(queues = "${q}-audit")
        void audit();
    }

    static class Used {
        @Bean
        Service mailer() {
            return new Mailer();
        }

        @Bean
        @DependsOn("mailer")
        Auditor auditor() {
            return () -> events.add("audited");
        }
    }

    @Test
    void aListenerStartsIfItsInterfaceIsAnnotatedOrAnotherListenerNeedsItsBean(final CapturedOutput output)
            throws InterruptedException {
        send(start(Used.class, LAZY), "1");
        assertEvents("delivered");
        command("XADD", queue + "-audit", "*", "a", "b");
        assertEvents("audited");
        assertFalse(output.getAll().contains("will not start"), output::getAll);
    }
}
