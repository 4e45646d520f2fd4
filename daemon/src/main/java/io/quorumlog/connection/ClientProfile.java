package io.quorumlog.connection;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.request.Replies;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a connection's requests have shown about its client. */
public final class ClientProfile {
    private final Consensus consensus;
    private final Replies replies;
    private final Set<Command> sent = EnumSet.noneOf(Command.class);
    private final long openedNs;
    private long lastRequestNs;
    private @Nullable Command lastCommand;
    private String name = "";
    private @Nullable String refusedDatabase;
    private boolean isSubscriber;
    private boolean isLibrary;
    private boolean hasFoundLeader;
    private boolean wasRedirected;

    ClientProfile(final Consensus consensus, final Replies replies) {
        this.consensus = consensus;
        this.replies = replies;
        openedNs = consensus.nowNs();
        lastRequestNs = openedNs;
    }

    public void onRequest(final @Nullable Command command) {
        lastCommand = command;
        lastRequestNs = consensus.nowNs();
    }

    public @Nullable Command lastCommand() {
        return lastCommand;
    }

    public long lastRequestNs() {
        return lastRequestNs;
    }

    public long openedNs() {
        return openedNs;
    }

    /** The client's name; empty if it has set none. */
    public String name() {
        return name;
    }

    public void setName(final String newName) {
        name = newName;
    }

    /** The index of a refused SELECT, until the client selects database 0; otherwise null. */
    public @Nullable String refusedDatabase() {
        return refusedDatabase;
    }

    public void setRefusedDatabase(final @Nullable String index) {
        refusedDatabase = index;
    }

    /** Whether this connection has run a command. Commands with the flag {@code PIPELINED} are not recorded. */
    public boolean hasSent(final Command command) {
        return sent.contains(command);
    }

    public void onSent(final Command command) {
        sent.add(command);
        isLibrary |= command.is(CommandFlag.IDENTIFIES_LIBRARY);
        hasFoundLeader = hasFoundLeader || (sent.contains(Command.STATUS) && consensus.isLeader());
    }

    /**
     * Whether the client has used STATUS to find this node as the leader, as the Java client does. Such a client stays
     * until it gets NOTLEADER.
     */
    public boolean expectsRedirect() {
        return hasFoundLeader && !isLibrary;
    }

    /** Whether the client is a Redis library, which looks for the leader only after a disconnect. */
    public boolean isLibrary() {
        return isLibrary;
    }

    void onRedirected() {
        wasRedirected = true;
    }

    /** Whether the client was told NOTLEADER or NOLEADER since the last call. */
    public boolean takeRedirected() {
        final boolean was = wasRedirected;
        wasRedirected = false;
        return was;
    }

    public boolean isSubscriber() {
        return isSubscriber;
    }

    public void setSubscriber(final boolean value) {
        isSubscriber = value;
    }

    /** In RESP2 a client can't tell a message from a reply, so a subscriber's commands are restricted. */
    public boolean isResp2Subscriber() {
        return isSubscriber && !replies.isResp3();
    }
}
