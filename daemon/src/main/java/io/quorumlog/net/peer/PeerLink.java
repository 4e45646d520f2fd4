package io.quorumlog.net.peer;

import io.quorumlog.net.io.LogRateLimiter;
import io.quorumlog.net.io.NetLimits;
import io.quorumlog.net.io.NetSettings;
import io.quorumlog.net.io.Sockets;
import io.quorumlog.net.io.TlsMode;
import io.quorumlog.replica.MemberSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link to one other member: at most one connection at a time. {@code docs/internals/peer-connections.md} says which member dials,
 * and when. If the accepting side still has an older connection of the same process, the newest replaces it, because
 * the dialer knows better whether the old one works. Another process is refused ({@link PeerHandshake#isDouble}).
 *
 * <p>Each attempt to dial is bounded, and the pauses between attempts double up to a limit. A pause counts from the
 * beginning of the attempt, so that a peer whose packets get lost is tried again as soon as an attempt has timed out.
 */
public final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** A keep-alive is sent up to this much earlier in a turn that is taken anyway, which saves a wake-up. */
    public static final long KEEP_ALIVE_EARLY_NS = NetSettings.KEEP_ALIVE_NS / 5;

    private final PeerLinks links;
    private final NetSettings.Peer peer;
    private final boolean dials;
    private final HostResolver lookup;
    private final LogRateLimiter changes = new LogRateLimiter(6, TimeUnit.SECONDS.toNanos(15));
    private final LogRateLimiter failures = new LogRateLimiter(1, TimeUnit.MINUTES.toNanos(1));
    /**
     * Apart from {@link #changes}: a peer that is away for varying reasons must not use up the lines about the link's
     * changes.
     */
    private final LogRateLimiter reasons = new LogRateLimiter(2, TimeUnit.SECONDS.toNanos(30));

    private final OversizedEntryLogger sizes;
    private final SettingsMismatchLogger settings;
    /** The failure that the log named last since there was a connection; null if none. */
    private String loggedFailure;

    /** The connection that is up; null if there is none. */
    private PeerConnection current;
    /** The connection that is being dialed; null if there is none, and always while {@link #current} is set. */
    private PeerConnection attempt;

    private long nextAttemptNs;
    private long attemptBeganNs;
    private long attempts;
    private long pauseNs = NetLimits.FIRST_REDIAL_PAUSE_NS;
    private long upSinceNs;
    /** Whether the attempt that is under way speaks TLS. */
    private boolean dialsTls;
    /** Whether the next one is plain, because the peer did not take TLS. */
    private boolean isPlainDue;

    /** @param own this member's settings */
    PeerLink(
            final PeerLinks links,
            final NetSettings.Peer peer,
            final boolean dials,
            final HostResolver lookup,
            final NetSettings own) {
        this.links = links;
        this.peer = peer;
        this.dials = dials;
        this.lookup = lookup;
        this.sizes = new OversizedEntryLogger(peer.id(), own.maxEntryBytes());
        this.settings = new SettingsMismatchLogger(peer.id(), own);
    }

    int id() {
        return peer.id();
    }

    /** The host by which the cluster's settings name the peer. */
    String host() {
        return peer.host();
    }

    /** The connection by which frames go; null if there is none. */
    PeerConnection current() {
        return current;
    }

    OversizedEntryLogger sizes() {
        return sizes;
    }

    /** Whether it is for this member to dial. */
    boolean dials() {
        return dials;
    }

    /** Whether the connection that is being dialed is to speak TLS. */
    boolean dialsTls() {
        return dialsTls;
    }

    /** The peer did not take TLS. It may be of an older release, or have it turned off. */
    void onTlsFailed() {
        isPlainDue = links.tls().peers() == TlsMode.BOTH;
    }

    /** Attempts to reach the peer since the start. */
    public long attempts() {
        return attempts;
    }

    void start(final long nowNs) {
        nextAttemptNs = nowNs;
        attemptBeganNs = nowNs - NetLimits.SHORTEST_REDIAL_NS;
    }

    // Time.

    void fireTimers(final long nowNs) {
        if (current != null) {
            if (nowNs - current.lastReceivedNs() >= links.silenceNs()) {
                current.close("silent for " + (nowNs - current.lastReceivedNs()) / 1_000_000 + " ms");
            } else if (nowNs - current.lastSentNs() >= NetSettings.KEEP_ALIVE_NS - KEEP_ALIVE_EARLY_NS) {
                current.sendKeepAlive(nowNs);
            }
        } else if (attempt != null) {
            if (nowNs - attempt.deadlineNs() >= 0) {
                attempt.close(attempt.lateness());
            }
        } else if (dials) {
            if (!lookup.isUnderWay() && nowNs - nextAttemptNs >= 0) {
                attempts++;
                attemptBeganNs = nowNs;
                lookup.begin(nowNs);
            }
            if (lookup.isDone(nowNs)) {
                dial(lookup.take(), nowNs);
            }
        }
    }

    /** How long the loop may wait before something is due here. The end of a lookup wakes it. */
    long waitNs(final long nowNs) {
        if (current != null) {
            final long silence = current.lastReceivedNs() + links.silenceNs() - nowNs;
            final long keepAlive = current.lastSentNs() + NetSettings.KEEP_ALIVE_NS - nowNs;
            return Math.max(0, Math.min(silence, keepAlive));
        }
        if (attempt != null) {
            return Math.max(0, attempt.deadlineNs() - nowNs);
        }
        if (!dials) {
            return Long.MAX_VALUE;
        }
        if (lookup.isUnderWay()) {
            return lookup.isDone(nowNs) ? 0 : lookup.deadlineNs() - nowNs;
        }
        return Math.max(0, nextAttemptNs - nowNs);
    }

    // Dialing.

    private void dial(final InetAddress[] addresses, final long nowNs) {
        if (addresses == null) {
            onAttemptFailed(lookup.failure(), nowNs);
            return;
        }
        // A name may stand for several machines or address families. They are tried one after the other.
        final InetAddress address = addresses[(int) (attempts % addresses.length)];
        final InetSocketAddress target = new InetSocketAddress(address, peer.port());
        SocketChannel channel = null;
        dialsTls = links.tls().peers() != TlsMode.OFF && !isPlainDue;
        isPlainDue = false;
        try {
            channel = SocketChannel.open();
            Sockets.configure(channel);
            final InetAddress source = links.sourceFor(address);
            if (source != null) {
                channel.bind(new InetSocketAddress(source, 0));
            }
            channel.connect(target);
            attempt = PeerConnection.dialed(links, channel, Sockets.describe(target), this, nowNs);
            attempt.begin();
        } catch (IOException | UnsupportedAddressTypeException e) {
            if (attempt != null) {
                attempt.discard();
            } else if (channel != null) {
                Sockets.closeQuietly(channel);
            }
            onAttemptFailed(String.valueOf(e.getMessage()), nowNs);
        }
    }

    void onAttemptFailed(final String reason, final long nowNs) {
        attempt = null;
        scheduleAttempt(nowNs);
        final boolean due = failures.permits(nowNs);
        if (due || !reason.equals(loggedFailure) && reasons.permits(nowNs)) {
            loggedFailure = reason;
            LOG.info(
                    "peer={} link=unreachable address={}:{} reason=\"{}\"{}",
                    peer.id(),
                    peer.host(),
                    peer.port(),
                    reason,
                    due ? failures.omitted() : reasons.omitted());
        }
    }

    private void scheduleAttempt(final long nowNs) {
        final long jitter = ThreadLocalRandom.current().nextLong(pauseNs / 2 + 1);
        nextAttemptNs = attemptBeganNs + Math.max(NetLimits.SHORTEST_REDIAL_NS, pauseNs - jitter);
        if (nextAttemptNs - nowNs < 0) {
            nextAttemptNs = nowNs;
        }
        pauseNs = Math.min(2 * pauseNs, NetLimits.LONGEST_REDIAL_PAUSE_NS);
    }

    // The connection.

    /** The handshake is done, on both sides. */
    void onUp(final PeerConnection connection, final long nowNs) {
        if (current != null) {
            current.close("replaced by a newer connection");
        }
        attempt = null;
        loggedFailure = null;
        current = connection;
        upSinceNs = nowNs;
        if (changes.permits(nowNs)) {
            LOG.info(
                    "peer={} link=up address={}{}{}",
                    peer.id(),
                    connection.address(),
                    connection.isEncrypted() ? " tls=yes" : "",
                    changes.omitted());
        }
        // First, so that a member that is asked for its vote has been asked for its clock before.
        links.clock().onConnection(peer.id(), true);
        settings.onUp(connection.theirElectionTimeoutMs(), connection.isPeerOnPageCache());
        final MemberSettings theirs = connection.theirSettings();

        links.replica().onPeerGreeting(peer.id(), theirs);
        links.replica().onPeerConnection(peer.id(), true);
    }

    /** To be called when the cluster's level has risen. */
    void onLevel() {
        if (current != null) {
            current.onLevel();
        }
    }

    /** To be called when this member knows its cluster's id. */
    void onClusterKnown() {
        if (current != null) {
            current.onClusterKnown();
        }
    }

    /** The connection that was up is closed. */
    void onDown(final PeerConnection connection, final String reason, final long nowNs) {
        if (connection != current) {
            return;
        }
        current = null;
        if (nowNs - upSinceNs >= NetLimits.PROVEN_LINK_NS) {
            pauseNs = NetLimits.FIRST_REDIAL_PAUSE_NS;
        }
        // A peer that broke the connection is hardly ever back at once, and an election may have to come first.
        attemptBeganNs = nowNs;
        scheduleAttempt(nowNs);
        if (changes.permits(nowNs)) {
            LOG.info("peer={} link=down reason=\"{}\"{}", peer.id(), reason, changes.omitted());
        }
        links.clock().onConnection(peer.id(), false);
        links.replica().onPeerConnection(peer.id(), false);
    }

    /** Ends all connections without telling the replica, at the node's end. */
    void discard() {
        if (current != null) {
            current.discard();
            current = null;
        }
        if (attempt != null) {
            attempt.discard();
            attempt = null;
        }
    }
}
