package io.quorumlog.jobs;

/** What a client shares with its workers. */
record ClientParts(Link link, QueueSetup setup, Warnings warnings, MiddlewareChain middleware) {}
