package io.quorumlog.client.cli.cluster;

/** Ends a command with a one-line message and an exit status. */
final class CommandException extends RuntimeException {
    static final int FAILED = 1;
    static final int INVALID_INPUT = 2;

    private static final long serialVersionUID = 1L;

    private final int status;

    CommandException(int status, String message) {
        super(message);
        this.status = status;
    }

    static CommandException failure(String message) {
        return new CommandException(FAILED, message);
    }

    static CommandException usage(String message) {
        return new CommandException(INVALID_INPUT, message + "; see scripts/cluster help");
    }

    int status() {
        return status;
    }
}
