package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.producer.Warnings;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.MiddlewareChain;

/** What a client shares with its workers. */
public record ClientParts(Link link, QueueSetup setup, Warnings warnings, MiddlewareChain middleware) {}
