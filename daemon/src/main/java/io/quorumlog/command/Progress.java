package io.quorumlog.command;

/** What a handler keeps between the attempts of one request. See {@link CommandContext#progress}. */
public interface Progress {
    /** Restores the state before any attempt. */
    void reset();
}
