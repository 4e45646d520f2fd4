/**
 * Small models of rules that members keep between them: everything in one step, no messages but those that matter. A
 * random walk through a model takes microseconds, so millions of them try a rule before it is built, and show what
 * breaks without it.
 */
package io.quorumlog.model;
