/** Metrics collection, and the HTTP endpoints for Prometheus and health checks. */
package io.quorumlog.node.monitor;
