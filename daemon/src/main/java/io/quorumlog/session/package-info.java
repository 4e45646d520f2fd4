/**
 * Client sessions: the protocol state of each connection, from parsed requests to reply bytes. No I/O, clocks or threads.
 *
 * <p>A {@link io.quorumlog.session.ClientSession} takes a connection's bytes, and {@code CommandDispatcher} calls the handler
 * for each request. {@link io.quorumlog.session.Sessions} resumes the waiting sessions when the node makes progress.
 *
 * <p>Replies are always in request order. A pipelined command takes a slot in a ring and is answered when its outcome is known.
 * Every other command stays unconsumed until the ring is empty. So replies wait in one place only, and none can overtake
 * another. A session never remembers who leads: it derives the outcome of an append from the commit index and the term.
 */
package io.quorumlog.session;
