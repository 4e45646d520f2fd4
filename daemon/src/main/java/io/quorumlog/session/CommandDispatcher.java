package io.quorumlog.session;

import io.quorumlog.codec.server.Request;

/**
 * What client libraries have asked of a connection: RESP3, a MULTI, subscriptions. These decide which commands the
 * connection may use, and how some are answered. All commands come here but those that a session carries out itself.
 */
final class LibraryCommands {
    private final long connectionId;
    private final ReplicatedLog log;
    private final Replies replies;
    private final Login login;
    private final Transaction transaction = new Transaction();
    private final Subscriptions subscriptions = new Subscriptions();
    private boolean isRestricted;
    private boolean isLibrary;
    private boolean isSentinels;
    private boolean hasSentClient;

    LibraryCommands(final long connectionId, final ReplicatedLog log, final Replies replies, final Login login) {
        this.connectionId = connectionId;
        this.log = log;
        this.replies = replies;
        this.login = login;
    }

    /** Whether there are commands that may not be used. */
    boolean isRestricted() {
        return isRestricted;
    }

    /** Why a command may not be used on this connection now; null if it may. */
    String restriction(final Command command) {
        if (!isRestricted) {
            return null;
        }
        final String refusal = transaction.refusal(command);
        return refusal == null && isSubscriberInResp2() ? Subscriptions.refusal(command) : refusal;
    }

    /** @param lastLeaderId who led last, as far as this node knows */
    void run(final Command command, final Request request, final int lastLeaderId) {
        isLibrary |= command == Command.HELLO
                || command == Command.CLIENT
                || command == Command.INFO
                || command == Command.ROLE;
        hasSentClient |= command == Command.CLIENT;
        isSentinels |= command == Command.SENTINEL;
        switch (command) {
            case HELLO -> Hello.run(request, connectionId, log, replies, login, redisMode());
            case INFO -> replies.bulk(StatusReport.info(log, request, redisMode()));
            case AUTH -> login.auth(request, replies);
            case MULTI, EXEC, DISCARD, WATCH, UNWATCH -> transaction.run(command, replies);
            case SUBSCRIBE, PSUBSCRIBE, UNSUBSCRIBE, PUNSUBSCRIBE ->
                subscriptions.run(command, request, lastLeaderId, log, replies);
            case SENTINEL -> {
                SentinelCommands.sentinel(request, log, replies);
                if (SentinelCommands.asksForLeader(request)) {
                    subscriptions.onLeaderNamed(log.reachableLeaderId());
                }
            }
            case PING -> {
                beginPong();
                PlainCommands.ping(request, isSubscriberInResp2(), replies);
            }
            default -> PlainCommands.run(command, request, connectionId, log, replies);
        }
        isRestricted = transaction.isOpen() || isSubscriberInResp2();
    }

    /**
     * Which of its two parts the node plays for this connection. StackExchange.Redis sends SENTINEL on every connection and
     * then believes INFO; it sends CLIENT only on those for data.
     */
    private String redisMode() {
        return isSentinels && !hasSentClient ? "sentinel" : "standalone";
    }

    /**
     * Begins the answer to a PING. In RESP2 a subscriber gets an array, like each of its messages, because only the
     * first word of it tells the answer from a message.
     */
    void beginPong() {
        if (isSubscriberInResp2()) {
            replies.arrayHeader(2);
            replies.bulk("pong");
        }
    }

    private boolean isSubscriberInResp2() {
        return isSubscriber() && !replies.isResp3();
    }

    /**
     * Whether this is a library's connection. Most libraries begin with a command that our own clients don't send.
     */
    boolean isLibrary() {
        return isLibrary;
    }

    /** Whether the library uses this connection to learn who leads, and not because this node does. */
    boolean isForSentinel() {
        return isSentinels || isSubscriber();
    }

    boolean isSubscriber() {
        return !subscriptions.isEmpty();
    }

    /** Tells a subscriber what has changed among the members. To be called when no reply is written in part. */
    void tellNews() {
        subscriptions.tell(log, replies);
    }
}
