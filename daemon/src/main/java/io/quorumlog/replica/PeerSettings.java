package io.quorumlog.replica;

import io.quorumlog.log.Retained;
import io.quorumlog.membership.PeerDirectory;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * The settings of all members, as far as this one has learned them. They count while a member is away. Allocates only
 * when a connection begins.
 */
final class PeerSettings {
    private final ReplicaConfig config;
    private final PeerDirectory directory;
    private final ReplicaEnvironment environment;
    private final Map<Integer, Retained> retention = new TreeMap<>();
    private KnownPeers saved;
    private Retained mostGenerous;
    private int unknownMember;
    private int version;

    PeerSettings(final ReplicaConfig config, final PeerDirectory directory, final ReplicaEnvironment environment) {
        this.directory = directory;
        this.config = config;
        this.environment = environment;
        saved = environment.host().knownPeers();
        retention.putAll(saved.retention());
        onMembership();
    }

    /** Forgets former members, whose settings no longer count. */
    void onMembership() {
        retention.keySet().removeIf(id -> !isPeer(id));
        onChange();
    }

    private boolean isPeer(final int id) {
        return directory.isPeer(id)
                || (!directory.isRemoved(id) && environment.host().isConnected(id));
    }

    void onGreeting(final int member, final MemberSettings settings) {
        settings.retention().forEach((id, theirs) -> {
            if (id == member) {
                retention.put(id, theirs);
            } else if (isPeer(id) && !environment.host().isConnected(id)) {
                // That member may have changed its settings while this one was down. Either report may be the newer
                // one.
                retention.merge(id, theirs, Retained::mostGenerous);
            }
        });
        onChange();
    }

    private void onChange() {
        version++;
        // A learner that was added by mistake must not keep the disks from being freed.
        mostGenerous = retention.entrySet().stream()
                .filter(peer -> directory.members().isVoter(peer.getKey()))
                .map(Map.Entry::getValue)
                .reduce(config.retention(), Retained::mostGenerous);
        unknownMember = directory
                .members()
                .voterIds()
                .filter(id -> id != config.memberId() && !retention.containsKey(id))
                .findFirst()
                .orElse(0);
        final KnownPeers known = new KnownPeers(retention);
        if (!known.equals(saved)) {
            saved = known;
            environment.host().save(known);
        }
    }

    /** Changes whenever anything may have been learned. */
    int version() {
        return version;
    }

    PeerDirectory directory() {
        return directory;
    }

    /** The most generous value of each setting, among this member and all voters whose settings are known. */
    Retained mostGenerous() {
        return mostGenerous;
    }

    /** A voter whose retention settings were never learned; 0 if there is none. */
    int unknownMember() {
        return unknownMember;
    }

    /** The settings of this member and of all that are known, by ID. */
    Map<Integer, Retained> all() {
        final Map<Integer, Retained> all = new TreeMap<>(retention);
        all.keySet().removeIf(id -> !directory.isPeer(id));
        all.put(config.memberId(), config.retention());
        return all;
    }

    /** The member whose value of a setting is in effect: this one, unless another is more generous. */
    int memberThatSets(final ToLongFunction<Retained> setting) {
        final long value = setting.applyAsLong(mostGenerous);
        if (setting.applyAsLong(config.retention()) != value) {
            for (final Map.Entry<Integer, Retained> peer : retention.entrySet()) {
                if (setting.applyAsLong(peer.getValue()) == value) {
                    return peer.getKey();
                }
            }
        }
        return config.memberId();
    }
}
