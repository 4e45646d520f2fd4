package io.quorumlog.session;

/**
 * MULTI, which is refused, and with it every command up to the one that ends it. Entries are appended one by one, so
 * otherwise the transaction of a client library would fail with its entries in the log.
 */
final class Transaction {
    private boolean isOpen;

    /** Whether a MULTI waits for its end. */
    boolean isOpen() {
        return isOpen;
    }

    /**
     * Why a request is not carried out because a MULTI came before it. Null if none did, or if the request ends the
     * MULTI or the connection.
     */
    String refusal(final Command command) {
        if (!isOpen || command == Command.EXEC || command == Command.DISCARD || command == Command.QUIT) {
            return null;
        }
        return "ERR not carried out: transactions are not supported, and MULTI came before; EXEC or DISCARD ends it";
    }

    void run(final Command command, final Replies replies) {
        switch (command) {
            case MULTI -> {
                isOpen = true;
                replies.error(
                        "ERR transactions are not supported: nothing is carried out until EXEC or DISCARD ends this one");
            }
            case EXEC -> end("EXECABORT transactions are not supported: nothing was carried out", command, replies);
            case DISCARD -> end(null, command, replies);
            case WATCH -> replies.error("ERR transactions are not supported: APPENDIF appends on a condition");
            default -> replies.ok(); // UNWATCH: nothing is watched
        }
    }

    private void end(final String error, final Command command, final Replies replies) {
        if (!isOpen) {
            replies.error("ERR " + command + " without MULTI");
        } else if (error != null) {
            replies.error(error);
        } else {
            replies.ok();
        }
        isOpen = false;
    }
}
