/**
 * The contract between a command and the server that runs it. A {@link io.quorumlog.request.Handler} reads its arguments with
 * an {@link io.quorumlog.request.ArgumentCursor}, works through a {@link io.quorumlog.request.Call}, and returns a
 * {@link io.quorumlog.request.Result}. If its changes may exceed one batch, {@link io.quorumlog.request.Parts} keeps its
 * progress. A {@link io.quorumlog.request.ReplyPlan} is a reply that can be sent later, or by another member.
 *
 * <p>These terms have a sense of their own:
 *
 * <ul>
 *   <li>An <em>attempt</em> is one try to run a request. A request that must wait stays in the input buffer, and its
 *       handler runs again from the start. This is unrelated to the attempts of a job.
 *   <li>A <em>part</em> is the share of a request's changes that fits one atomic batch.
 *   <li>A <em>slice</em> is as much of a long request as runs in one event-loop iteration. It limits the work of an
 *       iteration, whereas a part limits the size of a batch.
 *   <li>A <em>plan</em> is a reply that refers to its messages instead of holding them.
 *   <li>To <em>park</em> a request is to set it aside, so that it costs nothing until a change, a timer or a disk read
 *       wakes it.
 * </ul>
 */
@NullMarked
package io.quorumlog.request;

import org.jspecify.annotations.NullMarked;
