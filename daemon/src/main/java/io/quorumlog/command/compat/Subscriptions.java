package io.quorumlog.command.compat;

import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.server.Request;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Consensus;
import io.quorumlog.request.GlobPattern;
import io.quorumlog.request.Replies;
import io.quorumlog.request.Result;
import io.quorumlog.status.Endpoint;
import io.quorumlog.status.NodeStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a connection has subscribed to: a Sentinel's messages of changes among the members, {@code +switch-master},
 * {@code +slave}, {@code +sentinel}, {@code +sdown} and {@code -sdown}; all other channels stay silent.
 *
 * <p>No message is kept for a client that does not read. When there is room, the client is told the difference between
 * the present state and what it was told last. So it may miss changes that were undone in between, but never the
 * outcome.
 *
 * <p>Nothing is sent while no leader is known: libraries that hear of any change ask at once who leads, and some then
 * don't ask again for seconds. So the message that a member is down comes after the one that names its successor.
 */
public final class Subscriptions {
    /**
     * Most channels and patterns of a connection, twice as many as any library needs. With the length of a name this
     * bounds the memory that a connection can take here.
     */
    public static final int MOST = 32;

    static final int LONGEST_NAME_BYTES = 128;

    /** The error for any other command from a RESP2 subscriber. */
    public static final String RESTRICTED =
            "ERR a subscriber can send only SUBSCRIBE, PSUBSCRIBE, UNSUBSCRIBE, PUNSUBSCRIBE, PING and QUIT,"
                    + " unless it began with HELLO 3";

    private static final byte[] SWITCH_MASTER = ascii("+switch-master");
    private static final byte[] SLAVE = ascii("+slave");
    private static final byte[] SENTINEL = ascii("+sentinel");
    private static final byte[] DOWN = ascii("+sdown");
    private static final byte[] UP = ascii("-sdown");

    private final List<byte[]> channels = new ArrayList<>(0);
    private final List<byte[]> patterns = new ArrayList<>(0);
    /** The address of the leader that the client was told of last; null if none. */
    private @Nullable String toldLeader;
    /** By address, as libraries know them: the voters that the client was told of, and whether each was connected. */
    private Map<String, Boolean> toldVoters = Map.of();

    // These show without allocation that there is nothing to tell.
    private int seenLeaderId;
    private long seenConnected;
    private int seenVersion;

    private final CommandContext context;

    private Subscriptions(final CommandContext context) {
        this.context = context;
    }

    public static Subscriptions of(final CommandContext context) {
        return context.state(Subscriptions.class, Subscriptions::new);
    }

    int channelCount() {
        return channels.size();
    }

    int patternCount() {
        return patterns.size();
    }

    private boolean isEmpty() {
        return channels.isEmpty() && patterns.isEmpty();
    }

    /** Notes the leader that was named to the client. That is the one that it knows when it subscribes. */
    void onLeaderNamed(final int leaderId) {
        if (isEmpty()) {
            toldLeader = leaderId == 0 ? null : context.consensus().clientAddress(leaderId);
        }
    }

    /** Runs one of the four commands that subscribe and unsubscribe. */
    public static Result change(final Request request, final CommandContext context, final Result result) {
        final Command command = request.command();
        final boolean adds = command == Command.SUBSCRIBE || command == Command.PSUBSCRIBE;
        final String refusal = of(context).refusal(request, adds);
        return refusal != null
                ? result.error(refusal)
                : result.reply(replies -> of(context).changeAndConfirm(command, adds, request, replies));
    }

    private void changeAndConfirm(
            final Command command, final boolean adds, final Request request, final Replies replies) {

        final boolean areChannels = command == Command.SUBSCRIBE || command == Command.UNSUBSCRIBE;
        final List<byte[]> names = areChannels ? channels : patterns;
        if (adds && isEmpty()) {
            toldLeader = toldLeader == null ? context.node().lastLeaderAddress() : toldLeader;
            toldVoters = voters();
            seenLeaderId = 0;
        }
        final String word = command.lowerCaseName();
        if (request.argumentCount() == 1) {
            removeAll(names, word, replies);
        }
        for (int i = 1; i < request.argumentCount(); i++) {
            final byte[] name = request.argumentBytes(i);
            names.removeIf(each -> Arrays.equals(each, name));
            if (adds) {
                names.add(name);
            }
            answer(word, name, replies);
        }
        context.profile().setSubscriber(!isEmpty());
    }

    private @Nullable String refusal(final Request request, final boolean adds) {
        final int names = request.argumentCount() - 1 + (adds ? channels.size() + patterns.size() : 0);
        if (names > MOST) {
            return "ERR too many channels: a connection can subscribe to at most " + MOST;
        }
        for (int i = 1; i < request.argumentCount(); i++) {
            if (request.argumentLength(i) > LONGEST_NAME_BYTES) {
                return "ERR channel name is too long: " + request.argumentLength(i) + " bytes; the limit is "
                        + LONGEST_NAME_BYTES;
            }
        }
        return null;
    }

    private void removeAll(final List<byte[]> names, final String word, final Replies replies) {
        if (names.isEmpty()) {
            answer(word, null, replies);
        }
        while (!names.isEmpty()) {
            answer(word, names.remove(0), replies);
        }
    }

    private void answer(final String word, final byte @Nullable [] name, final Replies replies) {
        replies.pushHeader(3);
        replies.bulk(word);
        if (name == null) {
            replies.nullBulk();
        } else {
            replies.bulk(name);
        }
        replies.integer(channels.size() + patterns.size());
    }

    void clear() {
        channels.clear();
        patterns.clear();
        context.profile().setSubscriber(false);
    }

    // Messages.

    /** Sends a message for each change. Call it only between replies. */
    public void publishChanges() {
        final Consensus consensus = context.consensus();
        final int leaderId = consensus.reachableLeaderId();
        final long connected = consensus.connectedMembers();
        final int version = consensus.membersVersion();
        if (isEmpty()
                || leaderId == 0
                || (leaderId == seenLeaderId && connected == seenConnected && version == seenVersion)) {
            return;
        }
        seenLeaderId = leaderId;
        seenConnected = connected;
        seenVersion = version;
        final String leader = consensus.clientAddress(leaderId);
        if (leader != null) {
            publishDifferences(leader, voters());
        }
    }

    private void publishDifferences(final String leader, final Map<String, Boolean> voters) {
        if (toldLeader != null && !toldLeader.equals(leader)) {
            publish(
                    SWITCH_MASTER,
                    SentinelCommands.SERVICE + ' ' + Endpoint.of(toldLeader) + ' ' + Endpoint.of(leader));
            // Some libraries miss +switch-master, so the previous leader is mentioned even if it was removed.
            publish(voters.containsKey(toldLeader) ? SLAVE : DOWN, describe("slave", toldLeader, leader));
        }
        toldVoters.forEach((address, wasConnected) -> {
            if (wasConnected && !voters.containsKey(address) && !address.equals(toldLeader)) {
                publish(DOWN, describe("slave", address, leader));
            }
        });
        voters.forEach((address, isConnected) -> {
            if (!toldVoters.containsKey(address)) {
                if (!address.equals(leader)) {
                    publish(SLAVE, describe("slave", address, leader));
                }
                publish(SENTINEL, describe("sentinel", address, leader));
            }
            if (!isConnected.equals(toldVoters.getOrDefault(address, true))) {
                publish(isConnected ? UP : DOWN, describe("slave", address, leader));
            }
        });
        toldLeader = leader;
        toldVoters = voters;
    }

    private Map<String, Boolean> voters() {
        final Map<String, Boolean> voters = new LinkedHashMap<>();
        for (final NodeStatus.Member member : context.admin().status().advertised()) {
            voters.put(member.clientAddress(), member.connected());
        }
        return voters;
    }

    private static String describe(final String kind, final String address, final String leader) {
        return kind + ' ' + SentinelCommands.hostAndPort(address) + ' ' + Endpoint.of(address) + " @ "
                + SentinelCommands.SERVICE + ' ' + Endpoint.of(leader);
    }

    private void publish(final byte[] channel, final String message) {
        final Replies replies = context.replies();
        if (channels.stream().anyMatch(name -> Arrays.equals(name, channel))) {
            replies.pushHeader(3);
            replies.bulk("message");
            replies.bulk(channel);
            replies.bulk(message);
        }
        for (final byte[] pattern : patterns) {
            if (GlobPattern.matches(pattern, channel)) {
                replies.pushHeader(4);
                replies.bulk("pmessage");
                replies.bulk(pattern);
                replies.bulk(channel);
                replies.bulk(message);
            }
        }
    }

    private static byte[] ascii(final String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
