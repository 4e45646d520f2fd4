package io.quorumlog.session;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.Handler;
import io.quorumlog.request.Outcome;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides whether a request that needs the leader runs on this node. */
@NullMarked
public interface Router {
    /** Returns null if the request is to run here, and otherwise what has become of it. */
    @Nullable
    Outcome admit(Command command, Request request, Handler handler, CommandContext context);
}
