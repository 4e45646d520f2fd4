/**
 * Jobs in Spring Boot. Annotate a method with {@link io.quorumlog.spring.JobListener} to run them, and inject {@code Jobs} and {@link
 * io.quorumlog.spring.JobJson} to send them.
 */
@NullMarked
package io.quorumlog.spring;

import org.jspecify.annotations.NullMarked;
