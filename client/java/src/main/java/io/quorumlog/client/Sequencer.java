package io.quorumlog.client;

import io.quorumlog.client.internal.Requests;
import io.quorumlog.codec.resp.Reply;
import java.util.Deque;

/**
 * Decides what the current link sends next. It registers the writer before the first append, numbers the appends, and
 * holds back those that must wait. Used by the pipeline's thread.
 */
final class Sequencer {
    private final Deque<AppendCall> waiting;
    private final Writer writer; // null: appends are always plain
    private final CallResults results;
    private long nextNumber = 1; // of an unnamed writer
    private long lastGivenUp; // the highest number that was given up because of a full disk
    private Reply.Failure noRoom; // the reason for that, or null
    private boolean mustGiveUp;

    // Of the current link:
    private boolean registering;
    private boolean draining; // nothing is sent until all appends in flight have ended
    private int largestAccepted; // bytes of a frame

    Sequencer(Deque<AppendCall> waiting, Writer writer, CallResults results) {
        this.waiting = waiting;
        this.writer = writer;
        this.results = results;
    }

    void onNewLink() {
        registering = false;
        draining = false;
        largestAccepted = 0;
    }

    /** The call to send next, or null. Calls that can't be sent any more are ended on the way. */
    AppendCall peek(AppendLink link) {
        if (writer == null) {
            return waiting.peek();
        }
        draining = draining && link.isAwaited();
        for (AppendCall call = waiting.peek(); call != null && !draining; call = waiting.peek()) {
            long id = writer.id();
            if (call.mayBeStored && call.writerId != id) {
                results.fail(waiting.poll(), new UncertainException("the writer expired before the leader answered"));
            } else if (id == 0) {
                return registering ? null : AppendCall.control(writer.registration());
            } else if (!writer.isNamed()) {
                return mustGiveUp
                        ? AppendCall.control(Requests.of("OUTCOME", Long.toString(id), Long.toString(lastGivenUp)))
                        : call;
            } else if (call.kind == AppendCall.Kind.LAST_APPENDED) {
                draining = link.isAwaited();
                if (!draining) {
                    results.complete(waiting.poll(), writer.last());
                }
            } else {
                long failed = writer.failedBelow(call.number);
                if (failed == 0) {
                    return call;
                }
                results.fail(
                        waiting.poll(),
                        new UnavailableException("number " + call.number + " must wait because number " + failed
                                + " has failed: repeat that append, or give it up with outcome(" + failed + ")"));
            }
        }
        return null;
    }

    /** The link sends the call that {@link #peek} has returned. */
    void take(AppendCall call) {
        if (call.isControl()) {
            if (call.frame == writer.registration()) {
                registering = true;
            } else {
                mustGiveUp = false;
            }
            return;
        }
        waiting.poll();
        long id = writer == null ? 0 : writer.id();
        if (id != 0) {
            call.attempts++;
            if (writer.isNamed()) {
                writer.onSending(call.number, call.count());
                // If the leader rejected this call and stored the next one, this number would be skipped for good.
                draining = call.kind != AppendCall.Kind.APPEND || call.frame.length > largestAccepted;
            } else if (call.writerId != id) {
                call.number = nextNumber;
                nextNumber += call.count();
            }
        }
        call.writerId = id;
    }

    /**
     * Gives up an unnamed writer's unused numbers before this call is repeated, so that the repeat gets a final answer:
     * its index, or SKIPPED. OOM alone is not final, because an unanswered attempt may still find room.
     */
    void giveUp(AppendCall refused, Reply.Failure reason) {
        mustGiveUp = true;
        if (refused.number > lastGivenUp) {
            lastGivenUp = nextNumber - 1; // One entry covers the whole pipeline, because the disks are full.
            noRoom = reason;
        }
    }

    /** The error for which a call's number was given up; null if it was not. */
    Reply.Failure reasonForGivingUp(AppendCall call) {
        return call.number <= lastGivenUp ? noRoom : null;
    }

    void onAccepted(AppendCall call) {
        if (call.frame.length > largestAccepted && call.kind == AppendCall.Kind.APPEND) {
            largestAccepted = call.frame.length;
        }
    }

    /** Takes the current link's reply to WRITER, unless that is a redirect. */
    void onRegistration(Reply reply) {
        registering = false;
        if (reply instanceof Reply.Array array
                && array.values().size() >= 2
                && array.values().get(0) instanceof Reply.Number id
                && array.values().get(1) instanceof Reply.Number last
                && id.value() > 0) {
            writer.onRegistered(id.value(), last.value());
        } else {
            while (!waiting.isEmpty()) {
                results.fail(waiting.poll(), refusal(reply));
            }
        }
    }

    private static QuorumLogException refusal(Reply reply) {
        return reply instanceof Reply.Failure failure
                ? Replies.exception(failure)
                : new ServerErrorException("unexpected reply to WRITER: expected an ID and a number");
    }
}
