package io.quorumlog.net.peer;

import io.quorumlog.codec.text.HostPort;
import io.quorumlog.membership.PeerDirectory;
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
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link to one other member, which has at most one connection at a time. The package's comment describes which
 * member dials, and when. If the accepting side still has an older connection from the same process, the new one
 * replaces it, because the dialer knows better whether the old one works. A different process is refused
 * ({@link PeerHandshake#isDuplicateProcess}).
 *
 * <p>Each connection attempt has a timeout, and the backoff between attempts doubles up to a limit. The backoff counts
 * from the start of the attempt, so a peer whose packets are lost is retried as soon as an attempt times out.
 */
public final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    /** An address at which the peer may listen. */
    private record Target(String address, int port, HostResolver lookup) {}

    private final PeerLinks links;
    private final int id;
    private final LogRateLimiter changes = new LogRateLimiter(6, TimeUnit.SECONDS.toNanos(15));
    private final LogRateLimiter failures = new LogRateLimiter(1, TimeUnit.MINUTES.toNanos(1));
    /**
     * Separate from {@link #changes}, so that a peer that is unreachable for varying reasons does not use up the log
     * budget for link state changes.
     */
    private final LogRateLimiter reasons = new LogRateLimiter(2, TimeUnit.SECONDS.toNanos(30));

    private final OversizedEntryLogger sizes;
    private final SettingsMismatchLogger settings;
    /** Attempts try these in turn. Empty if no address is known. */
    private List<Target> targets = List.of();
    /** The target of the current or last attempt; null before the first. */
    private Target target;

    /** The failure most recently logged since the link was last up; null if there is none. */
    private String loggedFailure;

    /** The connection that is up; null if there is none. */
    private PeerConnection current;
    /** The connection being dialed; null if there is none, and always null while {@link #current} is set. */
    private PeerConnection attempt;

    private long nextAttemptNs;
    private long attemptBeganNs;
    private long attempts;
    private long pauseNs = NetLimits.FIRST_REDIAL_PAUSE_NS;
    private long upSinceNs;
    private long quickUntilNs;
    /** How long the last successful TCP connect took. */
    private long connectNs = NetLimits.HANDSHAKE_NS;
    /** Whether the current attempt uses TLS. */
    private boolean dialsTls;
    /** Whether the next attempt uses plaintext, because TLS failed with this peer. */
    private boolean isPlainDue;

    /** @param own this member's settings */
    PeerLink(final PeerLinks links, final int id, final NetSettings own, final long nowNs) {
        this.links = links;
        this.id = id;
        quickUntilNs = nowNs;
        nextAttemptNs = nowNs + dialDelayNs();
        attemptBeganNs = nowNs - NetLimits.SHORTEST_REDIAL_NS;
        this.sizes = new OversizedEntryLogger(id, own.maxEntryBytes());
        this.settings = new SettingsMismatchLogger(id, own);
    }

    int id() {
        return id;
    }

    /** Adopts the peer's addresses. */
    void follow(final PeerDirectory directory, final Function<String, HostResolver> lookups) {
        final List<String> addresses = directory.peerAddresses(id);
        if (addresses.equals(targets.stream().map(Target::address).toList())) {
            return;
        }
        targets = addresses.stream()
                .map(address -> {
                    final HostPort parts = HostPort.of(address);
                    return new Target(address, parts.port(), lookups.apply(parts.host()));
                })
                .toList();
    }

    /** Returns the connection that is up, or null if there is none. */
    PeerConnection current() {
        return current;
    }

    OversizedEntryLogger sizes() {
        return sizes;
    }

    /** Whether this member has the lower ID. If both sides dial, its connection is the one that stays. */
    boolean isFirstDialer() {
        return links.memberId() < id;
    }

    /**
     * While members are fixed, only the lower ID connects. The higher one still dials now and then, and logs only refusals,
     * because nobody else would tell it that it was removed while it was down.
     */
    private boolean isProbing() {
        return !isFirstDialer() && !links.replica().directory().isDynamic();
    }

    /** Once members change, both sides dial, because either may not know the other yet. The lower ID goes first. */
    private long dialDelayNs() {
        // A node without data probes sooner, because only a refusal tells it that its settings are wrong.
        final boolean canWait = isProbing() && links.peerHandshake().isClusterKnown();
        return isFirstDialer() ? 0 : canWait ? NetLimits.PROBE_PAUSE_NS : NetLimits.SECOND_DIALER_DELAY_NS;
    }

    /** Whether the connection being dialed uses TLS. */
    boolean dialsTls() {
        return dialsTls;
    }

    long connectTimeoutNs(final long nowNs) {
        final long quickNs = Math.max(NetLimits.QUICK_REDIAL_NS, 2 * connectNs);
        return nowNs - quickUntilNs < 0 ? Math.min(quickNs, NetLimits.HANDSHAKE_NS) : NetLimits.HANDSHAKE_NS;
    }

    void onConnected(final long tookNs) {
        connectNs = tookNs;
    }

    /** Called when TLS failed. The peer may have TLS turned off. */
    void onTlsFailed() {
        isPlainDue = links.tls().peers() == TlsMode.BOTH;
    }

    /** Returns the number of connection attempts since startup. */
    public long attempts() {
        return attempts;
    }

    // Timers.

    void fireTimers(final long nowNs) {
        if (current != null) {
            if (nowNs - current.lastReceivedNs() >= links.silenceNs()) {
                current.close("silent for " + (nowNs - current.lastReceivedNs()) / 1_000_000 + " ms");
            } else if (nowNs - current.lastSentNs() >= current.keepAliveIntervalNs() / 5 * 4) {
                // Sending it a little early, while the loop is awake anyway, saves a wake-up.
                current.sendKeepAlive(nowNs);
            }
        } else if (attempt != null) {
            if (nowNs - attempt.deadlineNs() >= 0) {
                pauseNs = nowNs - quickUntilNs < 0 ? Math.min(pauseNs, NetLimits.QUICK_REDIAL_NS) : pauseNs;
                attempt.close(attempt.timeoutReason());
            }
        } else if (!targets.isEmpty()) {
            if (!isResolving() && nowNs - nextAttemptNs >= 0) {
                // A plaintext retry goes to the address at which TLS failed.
                target = isPlainDue ? target : nextTarget();
                attempts++;
                attemptBeganNs = nowNs;
                target.lookup().begin(nowNs);
            }
            if (isResolving() && target.lookup().isDone(nowNs)) {
                dial(target.lookup().take(), nowNs);
            }
        }
    }

    private Target nextTarget() {
        final int previous = target == null ? -1 : targets.indexOf(target);
        return targets.get((previous + 1) % targets.size());
    }

    private boolean isResolving() {
        return target != null && target.lookup().isPending();
    }

    /** Returns the time until the next timer is due. A finished lookup wakes the loop by itself. */
    long waitNs(final long nowNs) {
        if (current != null) {
            final long silence = current.lastReceivedNs() + links.silenceNs() - nowNs;
            final long keepAlive = current.lastSentNs() + current.keepAliveIntervalNs() - nowNs;
            return Math.max(0, Math.min(silence, keepAlive));
        }
        if (attempt != null) {
            return Math.max(0, attempt.deadlineNs() - nowNs);
        }
        if (targets.isEmpty()) {
            return Long.MAX_VALUE;
        }
        if (isResolving()) {
            return target.lookup().isDone(nowNs) ? 0 : target.lookup().deadlineNs() - nowNs;
        }
        return Math.max(0, nextAttemptNs - nowNs);
    }

    // Dialing.

    private void dial(final InetAddress[] addresses, final long nowNs) {
        if (addresses == null) {
            onAttemptFailed(target.lookup().failure(), nowNs);
            return;
        }
        // A name may resolve to several machines or address families. Successive attempts rotate through them.
        final InetAddress address = addresses[(int) (attempts / targets.size() % addresses.length)];
        final InetSocketAddress remote = new InetSocketAddress(address, target.port());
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
            channel.connect(remote);
            attempt = PeerConnection.dialed(links, channel, Sockets.describe(remote), this, nowNs);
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
        if (isProbing()) {
            nextAttemptNs = nowNs + dialDelayNs();
            // Nothing else would tell an old member that the cluster was recreated from a survivor.
            if (!reason.startsWith("refused: ") || reason.endsWith(PeerHandshake.NO_CHANGE)) {
                return;
            }
        } else {
            scheduleAttempt(nowNs);
        }
        final boolean due = failures.permits(nowNs);
        if (due || !reason.equals(loggedFailure) && reasons.permits(nowNs)) {
            loggedFailure = reason;
            LOG.info(
                    "peer={} link=unreachable address={} reason=\"{}\"{}",
                    id,
                    target.address(),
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

    /** Called when both sides have completed the handshake. */
    void onUp(final PeerConnection connection, final long nowNs) {
        if (current != null) {
            current.close("replaced by a newer connection");
        }
        if (attempt != null && attempt != connection) {
            attempt.discard();
        }
        attempt = null;
        loggedFailure = null;
        current = connection;
        upSinceNs = nowNs;
        if (changes.permits(nowNs)) {
            LOG.info(
                    "peer={} link=up address={}{}{}",
                    id,
                    connection.address(),
                    connection.isEncrypted() ? " tls=yes" : "",
                    changes.omitted());
        }
        // This comes first, so that a member is asked for its clock before it is asked for its vote.
        links.clock().onConnection(id, true);
        settings.onUp(connection.theirElectionTimeoutMs(), connection.isPeerOnPageCache());
        final MemberSettings theirs = connection.theirSettings();

        links.replica().onPeerGreeting(id, theirs);
        links.replica().onPeerConnection(id, true);
    }

    /** Called when the peer's removal is committed. */
    void onRemoved() {
        if (current != null) {
            current.onRemoved();
        }
    }

    /** Called when the cluster's feature level has risen. */
    void onLevel() {
        if (current != null) {
            current.onLevel();
        }
    }

    /** Called when this member has learned its cluster ID. */
    void onClusterKnown() {
        if (current != null) {
            current.onClusterKnown();
        }
    }

    /** Called when a connection that was up has been closed. */
    void onDown(final PeerConnection connection, final String reason, final long nowNs) {
        if (connection != current) {
            return;
        }
        current = null;
        quickUntilNs = nowNs + NetLimits.QUICK_REDIAL_WINDOW_NS;
        if (nowNs - upSinceNs >= NetLimits.PROVEN_LINK_NS) {
            pauseNs = NetLimits.FIRST_REDIAL_PAUSE_NS;
        }
        // A peer that dropped the connection is rarely back immediately, and an election may be more urgent.
        attemptBeganNs = nowNs;
        scheduleAttempt(nowNs);
        if (!isFirstDialer()) {
            nextAttemptNs = nowNs + dialDelayNs();
        }
        links.onLinkDown(id);
        if (changes.permits(nowNs)) {
            LOG.info("peer={} link=down reason=\"{}\"{}", id, reason, changes.omitted());
        }
        links.clock().onConnection(id, false);
        links.replica().onPeerConnection(id, false);
    }

    /** Closes all connections at shutdown, without notifying the replica. */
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
