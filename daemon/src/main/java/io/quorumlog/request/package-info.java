/**
 * The contract between a command and the server that runs it. A {@link io.quorumlog.request.Handler} reads its arguments with
 * an {@link io.quorumlog.request.ArgumentCursor}, works through a {@link io.quorumlog.request.Call}, and returns a
 * {@link io.quorumlog.request.Result}. If its changes may exceed one batch, {@link io.quorumlog.request.Parts} keeps its
 * progress. A {@link io.quorumlog.request.ReplyPlan} is a reply that can be sent later, or by another member.
 */
@NullMarked
package io.quorumlog.request;

import org.jspecify.annotations.NullMarked;
