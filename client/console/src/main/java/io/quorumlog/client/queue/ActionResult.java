package io.quorumlog.client.queue;

import io.quorumlog.client.streams.RequeueTally;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What an action has done to its jobs so far. */
public final class ActionResult {
    final RequeueTally requeued = new RequeueTally();
    long handled;
    long changed;
    long refused;

    /** The messages of deleted tracked jobs that remain for other groups. */
    long sharedMessages;

    /** Otherwise the operator has named the job. */
    boolean isBulk;

    @Nullable
    String refusal;

    @Nullable
    String error;

    private final JobAction action;
    private final long selected;

    ActionResult(final JobAction action, final long selected) {
        this.action = action;
        this.selected = selected;
    }

    public long changed() {
        return changed;
    }

    /** Whether it has changed every job that was still in its state. */
    public boolean isComplete() {
        return handled == selected && refused == 0 && error == null;
    }

    public String text() {
        final List<String> parts = new ArrayList<>();
        parts.add(action.pastTense + " " + changed + " of " + selected + (selected == 1 ? " job" : " jobs"));
        final long moved = handled - changed - refused;
        if (moved > 0) {
            parts.add("skipped " + moved + " whose state had changed");
        }
        if (refused > 0) {
            parts.add("left " + refused + ": " + refusal);
        }
        parts.addAll(requeued.warnings());
        if (sharedMessages > 0) {
            parts.add("the queue's stream keeps " + sharedMessages
                    + " of their messages for other groups, until a trim or xdel");
        }
        if (error != null) {
            parts.add("stopped by an error: " + error);
        }
        return String.join("; ", parts);
    }
}
