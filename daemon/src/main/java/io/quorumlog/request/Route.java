package io.quorumlog.request;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;

/** Where a request runs, which also decides what its reply waits for. */
public enum Route {
    /** On any node, at once. */
    LOCAL,
    /** On any member that has all entries that were committed before the request. */
    FRESH_READ,
    LEADER;

    /** The route in the command table. */
    public static Route of(final Command command) {
        return command.is(CommandFlag.LEADER_ONLY) ? LEADER : command.is(CommandFlag.FRESH_READ) ? FRESH_READ : LOCAL;
    }
}
