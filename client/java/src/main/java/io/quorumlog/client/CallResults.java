package io.quorumlog.client;

/** Ends calls. It ensures that a call that may be in the log never fails with an exception that says otherwise. */
final class CallResults {
    private final InflightRoom room;
    private final Writer writer; // or null
    private final boolean isNamed;
    private volatile boolean anyUncertain;

    CallResults(InflightRoom room, Writer writer) {
        this.room = room;
        this.writer = writer;
        this.isNamed = writer != null && writer.isNamed();
    }

    /** Whether a caller may still want to look up an outcome. */
    boolean isAnyUncertain() {
        return anyUncertain;
    }

    void complete(AppendCall call, long value) {
        if (isNamed && call.number != 0) {
            writer.onSettled(call.number + call.count() - 1);
        }
        room.giveBack(call.frame.length);
        call.result.complete(value);
    }

    /** Ends a call for a reason that says nothing about its earlier attempts. */
    void fail(AppendCall call, QuorumLogException e) {
        if (isNamed && writer.isReplaced()) {
            reject(call, new WriterReplacedException(writer.name()));
        } else if (call.writerId != 0 && (call.mayBeStored || e instanceof UncertainException)) {
            anyUncertain = true;
            Attempt attempt = new Attempt(writer.name(), call.writerId, call.number, call.count());
            UncertainException uncertain = new UncertainException(e.getMessage(), attempt, null);
            if (e instanceof HistoryChangedException) {
                uncertain.initCause(e);
            }
            reject(call, uncertain);
        } else {
            reject(call, e);
        }
    }

    /** Ends a call for a reason that holds for all of its attempts. */
    void reject(AppendCall call, QuorumLogException e) {
        if (isNamed) {
            writer.onFailed(call.number);
        }
        room.giveBack(call.frame.length);
        call.result.completeExceptionally(e);
    }
}
