package io.quorumlog.spring;

import org.springframework.util.ClassUtils;

/** Tells which optional libraries the application has. */
final class Libraries {
    /** Another dependency may bring Jackson 3 to Spring Boot 3, whose properties still configure Jackson 2. */
    static final boolean USES_JACKSON_2 = has("org.springframework.boot.autoconfigure.jackson.JacksonAutoConfiguration")
            || !has("tools.jackson.databind.json.JsonMapper");

    static final boolean HAS_JDBC = has("org.springframework.jdbc.core.JdbcTemplate");
    static final boolean HAS_MDC = has("org.slf4j.MDC");
    static final boolean HAS_TRANSACTIONS = has("org.springframework.transaction.TransactionDefinition");

    private Libraries() {}

    static boolean has(final String className) {
        return ClassUtils.isPresent(className, Libraries.class.getClassLoader());
    }
}
