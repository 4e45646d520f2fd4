package io.quorumlog.spring;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostUpdate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** An application that sends jobs for its events, as the manual recommends. */
@EnableTransactionManagement
@Import(JpaShop.Mailer.class)
class JpaShop {
    /** A duplicate address fails only at the commit. */
    static final String TABLE = "CREATE TABLE account (name text PRIMARY KEY, address text UNIQUE INITIALLY DEFERRED);";

    record Changed(String name) {}

    @Entity(name = "account")
    static class Account {
        @Id
        String name = "";

        String address = "";
        transient Runnable onUpdate = () -> {};

        @PostUpdate
        void updated() {
            onUpdate.run();
        }
    }

    static class Mailer {
        final List<String> seenBeforeCommit = new CopyOnWriteArrayList<>();

        private final JobOutbox outbox;

        Mailer(final JobOutbox outbox) {
            this.outbox = outbox;
        }

        @EventListener
        void send(final Changed event) {
            outbox.send("mail", Map.of("to", event.name()));
        }

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void observe(final Changed event) {
            seenBeforeCommit.add(event.name());
        }
    }

    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(final DataSource source) {
        final LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(source);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
        return factory;
    }

    @Bean
    JpaTransactionManager transactionManager(final EntityManagerFactory factory) {
        return new JpaTransactionManager(factory);
    }
}
