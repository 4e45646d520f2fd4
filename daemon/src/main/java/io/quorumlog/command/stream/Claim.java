package io.quorumlog.command.stream;

import io.quorumlog.codec.server.Request;
import io.quorumlog.command.CommandContext;
import io.quorumlog.command.Outcome;
import io.quorumlog.command.reply.MessageList;
import io.quorumlog.command.stream.reply.DeliveryReply;
import io.quorumlog.command.stream.reply.EncodedReply;
import io.quorumlog.command.stream.reply.ReplyPlan;
import io.quorumlog.command.stream.reply.WriteReply;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import org.jspecify.annotations.Nullable;

/** What XCLAIM and XAUTOCLAIM share: giving the selected group's idle messages to a consumer, and dropping deleted ones. */
final class Claim {
    private static final int CONSUMER = 3;

    private enum Action {
        NONE,
        DROP,
        ASSIGN
    }

    // The arguments.
    final IdList candidates = new IdList();
    final StreamId lastId = new StreamId();
    long minIdleMs;
    long timeMs;
    long deliveries = -1;
    boolean isForced;
    boolean isJustId;

    // The results.
    final IdList claimed = new IdList();
    final IdList dropped = new IdList();
    int examined;

    private final CommandContext context;
    private final Streams streams;
    private final Groups groups;
    private final GroupWriter writer;
    private boolean hasChanged;

    Claim(final CommandContext context) {
        this.context = context;
        streams = context.log().streams();
        groups = streams.groups();
        writer = groups.writer();
        timeMs = groups.nowMs();
    }

    boolean isIdle(final long deliveredMs) {
        return groups.idleMs(deliveredMs) >= minIdleMs;
    }

    /**
     * Examines the candidates in order, until {@code most} have changed or the batch is full, or too many nodes are read.
     *
     * @param countsDropped whether dropped messages count towards {@code most}
     * @return null if it has run; otherwise it has changed nothing
     */
    @Nullable
    Outcome run(final Request request, final int most, final boolean countsDropped) {
        final String error = limitError(request, Math.min(most, candidates.size()));
        if (error != null) {
            return WriteReply.refuse(error, context);
        }
        streams.work().addSteps(candidates.size());
        if (!Prefetch.of(context).run(candidates, streams)) {
            return context.retryIn(1);
        }
        if (lastId.compare(groups.row().lastId()) > 0) {
            if (!reserve()) {
                return Outcome.AFTER_APPENDS_RESUME;
            }
            writer.moveTo(lastId, groups.row().entriesRead());
        }
        final StreamTree tree = streams.tree();
        streams.reader().beginChange();
        for (;
                examined < candidates.size() && claimed.size() + (countsDropped ? dropped.size() : 0) < most;
                examined++) {
            if (!streams.reader().mayExtendChange()) {
                break; // The prefetched nodes did not fit the cache.
            }
            final StreamId id = candidates.get(examined);
            final Action action = decide(id, tree);
            if (action != Action.NONE && !reserve()) {
                return Outcome.AFTER_APPENDS_RESUME;
            }
            if (action != Action.NONE && !apply(action, id)) {
                break;
            }
        }
        if (hasChanged) {
            writer.store();
            streams.writer().endBatch();
        }
        return null;
    }

    /** Also selects the consumer. */
    private @Nullable String limitError(final Request request, final int most) {
        final boolean isNew = !GroupChecks.selectConsumer(request, CONSUMER, streams);
        String error = GroupChecks.nameError("consumer", request, CONSUMER);
        if (error == null && most > 0) {
            error = GroupChecks.tableError(streams, isNew);
        }
        if (error == null && isForced) {
            error = GroupChecks.pendingError(streams, most);
        }
        // An ID takes at most 48 bytes as text.
        final int planBytes = 8 * ReplyPlan.STEP_BYTES + streams.tree().snapshot().length + 48 * most;
        return error != null || DeliveryReply.fits(planBytes, context) ? error : GroupChecks.NO_MEMORY;
    }

    private boolean reserve() {
        hasChanged = hasChanged || writer.reserve(GroupWriter.changeBytes(candidates.size() - examined));
        return hasChanged;
    }

    private Action decide(final StreamId id, final StreamTree tree) {
        if (!writer.isPending(id)) {
            return isForced && MessageList.exists(tree, id) ? Action.ASSIGN : Action.NONE;
        }
        if (!MessageList.exists(tree, id)) {
            return Action.DROP;
        }
        return isIdle(writer.deliveredMs()) ? Action.ASSIGN : Action.NONE;
    }

    /** Returns false if the batch is full. */
    private boolean apply(final Action action, final StreamId id) {
        if (!writer.mayAssign()) {
            return false;
        }
        if (action == Action.DROP) {
            writer.acknowledge(id);
            dropped.add(id);
            return true;
        }
        final long before = writer.isPending(id) ? writer.deliveries() : 1;
        writer.activateConsumer(groups.nowMs());
        writer.assign(id, timeMs, deliveries >= 0 ? deliveries : before + (isJustId ? 0 : 1));
        claimed.add(id);
        return true;
    }

    /** Adds the array of the claimed messages, or of their IDs. */
    ReplyPlan addClaimed(final ReplyPlan plan) {
        claimed.truncate(claimed.size());
        return isJustId
                ? addIds(plan, claimed)
                : MessageList.addTo(plan, streams.tree().snapshot(), claimed);
    }

    ReplyPlan addIds(final ReplyPlan plan, final IdList ids) {
        final EncodedReply array = new EncodedReply(context);
        array.replies.arrayHeader(ids.size());
        for (int i = 0; i < ids.size(); i++) {
            array.id(ids.get(i));
        }
        return array.addTo(plan);
    }

    Outcome send(final ReplyPlan plan) {
        return DeliveryReply.send(plan, hasChanged ? 1 : 0, false, context);
    }
}
