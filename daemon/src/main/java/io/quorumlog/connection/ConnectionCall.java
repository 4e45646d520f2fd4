package io.quorumlog.connection;

import io.quorumlog.auth.AuditKind;
import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.command.Permission;
import io.quorumlog.codec.command.StreamRule;
import io.quorumlog.codec.server.Request;
import io.quorumlog.request.ArgumentCursor;
import io.quorumlog.request.AuditText;
import io.quorumlog.request.Call;
import io.quorumlog.request.CommandError;
import io.quorumlog.request.Errors;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Parts;
import io.quorumlog.request.ReplyPlan;
import io.quorumlog.request.RequestLimits;
import io.quorumlog.request.RequestPart;
import io.quorumlog.stream.Streams;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One connection's {@link Call}. It also passes the {@link Parts} of a request to the node that keeps that request. */
public final class ConnectionCall implements Call, Parts.Recorder {
    public static final CommandError NO_MEMORY_FOR_DELIVERY = CommandError.limit(
            Errors.REDIS_OOM + "too many long replies are in progress; try again, or ask for fewer messages");

    final CommandContext context;
    private final NodeContext node;
    private final Ports ports;

    ConnectionCall(final CommandContext context, final NodeContext node) {
        this.context = context;
        this.node = node;
        ports = node.ports();
    }

    @Override
    public Streams streams() {
        return ports.streams();
    }

    @Override
    public ArgumentCursor arguments(final Request request, final int position) {
        return node.arguments(request, position);
    }

    @Override
    public ReplyPlan newPlan() {
        return new ReplyPlan(
                ports.streams(),
                node.limits().readBytes(),
                node.traffic().errors(),
                context.replies().isResp3());
    }

    @Override
    public Parts parts() {
        return context.request().parts();
    }

    @Override
    public @Nullable List<StreamRule> rights() {
        return context.auth().rights();
    }

    @Override
    public @Nullable CommandError changeDenial(final Handler handler, final Request request) {
        final RemoteClient remote = context.remote();
        String denial = changeDenial(handler, request, rights());
        // A forwarded transaction has only one flag for all its commands. In a transaction, this node's rights for the
        // user therefore decide, if it has any.
        if (denial == null && remote != null && remote.mayOnlyRepeat() && (rights() == null || !isInTransaction())) {
            denial = changeDenial(handler, request, List.of());
        }
        return denial == null ? null : CommandError.aborting(denial);
    }

    /** Whether the client's own node restricts a forwarded request to a repeat, although this node's users file would not. */
    public boolean isRestrictedOnlyByOrigin(final Handler handler, final Request request) {
        final RemoteClient remote = context.remote();
        return remote != null
                && remote.mayOnlyRepeat()
                && context.auth().permission().implies(Permission.APPEND)
                && changeDenial(handler, request, rights()) == null;
    }

    private @Nullable String changeDenial(
            final Handler handler, final Request request, final @Nullable List<StreamRule> rights) {
        if (rights == null) {
            return null;
        }
        handler.authorizeChange(request, node.access.of(rights, request.command()));
        return node.access.denial();
    }

    @Override
    public CommandError refused(final CommandError denial) {
        context.audit(AuditKind.REFUSAL, denial.text());
        return denial;
    }

    @Override
    public String client() {
        final String user = context.auth().user();
        return (user == null ? "a client" : "user '" + user + "'") + " at "
                + context.auth().address();
    }

    @Override
    public void audit(final Request request, final int from, final int to, final String remark) {
        if (isInTransaction()) {
            final String text = AuditText.of(request, from, to) + remark;
            ports.proposer().staged().unlessDiscarded(() -> context.audit(AuditKind.DESTRUCTION, text));
        } else if (mayAudit(AuditKind.DESTRUCTION)) {
            write(AuditKind.DESTRUCTION, AuditText.of(request, from, to) + remark);
        }
    }

    @Override
    public void auditRemoval(final long removed, final long length, final Request request, final int to) {
        final AuditKind kind = AuditKind.ofRemoval(removed, length);
        if (removed == 0 || !mayAudit(kind)) {
            return;
        }
        final String text = AuditText.of(request, 1, to);
        if (isInTransaction()) {
            ports.proposer().staged().unlessDiscarded(() -> write(kind, text));
        } else {
            write(kind, text);
        }
    }

    private boolean mayAudit(final AuditKind kind) {
        return ports.admin().mayAudit(kind, context.auth().userOrHost());
    }

    private void write(final AuditKind kind, final String text) {
        ports.admin().onAudit(kind, text, context.auth().user(), context.auth().address());
    }

    @Override
    public void wakeReaders(final byte[] name) {
        node.blockedReaders().onChange(name);
    }

    @Override
    public @Nullable String diskError(final DiskUse use) {
        return diskError(use, 0);
    }

    /** The error if the disks are too full for this kind of write plus {@code bytes}; otherwise null. */
    public @Nullable String diskError(final DiskUse use, final int bytes) {
        final String error = ports.consensus().diskError(use, bytes);
        return error == null ? null : Errors.REDIS_OOM + error.substring("OOM ".length());
    }

    @Override
    public @Nullable CommandError memoryError(final long replyBytes) {
        final int most = node.limits().readBytes();
        if (replyBytes > most) {
            return CommandError.limit(Errors.REDIS_OOM + "apart from messages, a reply may take "
                    + most / RequestLimits.MIB + " MiB; ask for fewer messages or streams");
        }
        return hasRoomForReply(replyBytes) ? null : NO_MEMORY_FOR_DELIVERY;
    }

    /** Whether there is memory for a long reply, here and on the client's own node. */
    public boolean hasRoomForReply(final long bytes) {
        final RemoteClient remote = context.remote();
        return node.readMemory().fits(bytes)
                && (remote == null || bytes <= Math.max(ReadMemory.GUARANTEED_BYTES, remote.replyRoom()));
    }

    @Override
    public boolean isReplyMemoryExceeded() {
        return node.readMemory().freeBytes() < 0;
    }

    @Override
    public @Nullable String leaderOnlyError() {
        if (context.remote() != null) {
            return "ERR only the leader's own clients may send this request";
        }
        return ports.consensus().isLeader() ? null : node.notLeader();
    }

    @Override
    public long lastIndex() {
        return ports.log().lastIndex();
    }

    @Override
    public long arrivedNs() {
        return context.request().arrivedNs();
    }

    @Override
    public long termAt(final long index) {
        return index < ports.log().baseIndex() || index > lastIndex()
                ? -1
                : ports.log().termAt(index);
    }

    @Override
    public long readIndex() {
        return context.request().readIndex();
    }

    @Override
    public boolean isInTransaction() {
        return ports.proposer().staged().isOpen();
    }

    @Override
    public boolean logsReplies() {
        return context.remote() != null;
    }

    @Override
    public void reserveReply(final int bytes) {
        ports.proposer().expectReply(RemoteClient.SHORT_REPLY_BYTES + bytes);
    }

    @Override
    public void record(final RequestPart part) {
        final RemoteClient remote = context.remote();
        final Origin origin = context.origin();
        if (remote != null) {
            remote.onPart(part);
        } else if (origin != null) {
            origin.onPart(part);
        }
    }
}
