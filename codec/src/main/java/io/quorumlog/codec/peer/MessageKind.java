package io.quorumlog.codec.peer;

/** The byte that tells the kinds of frame apart. */
public final class MessageKind {
    public static final byte HANDSHAKE = 1;
    public static final byte VOTE_REQUEST = 2;
    public static final byte VOTE_REPLY = 3;
    public static final byte APPEND_ENTRIES = 4;
    public static final byte APPEND_REPLY = 5;
    public static final byte TIMEOUT_NOW = 6;
    public static final byte KEEP_ALIVE = 7;
    public static final byte START_LOG = 8;
    public static final byte READ_INDEX = 9;
    public static final byte MEMBERS = 10;
    public static final byte CLOCK_READING = 11;
    public static final byte BATCH_PART = 12;
    public static final byte FORWARD = 13;
    public static final byte USERS_DIGEST = 14;

    private MessageKind() {}
}
