package io.quorumlog.client;

import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.StatusText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The newest member list that a node has reported, and what follows from it for each address. It keeps only the current
 * members' addresses and the seeds, which are the addresses that the client was given. Guarded by its cluster's lock.
 */
final class KnownMembers {
    private static final Pattern MEMBER = Pattern.compile("member_([0-9]{1,5})");
    private static final Pattern CLIENT_ADDRESS = Pattern.compile("(?:^|,)client=([^,]+)");
    private static final int MOST_MEMBERS = 64;

    private final List<ServerAddress> seeds;
    private final Map<ServerAddress, Integer> ids = new HashMap<>(); // A seed may be another name for a member.
    private final Set<ServerAddress> answered = new HashSet<>();
    private Map<Integer, ServerAddress> members = Map.of();
    private Set<Integer> learners = Set.of();
    private String clusterId = "";
    private long index; // of the membership entry; 0 if members have never changed

    KnownMembers(List<ServerAddress> seeds) {
        this.seeds = seeds;
    }

    /** The members' advertised addresses. */
    List<ServerAddress> addresses() {
        return List.copyOf(members.values());
    }

    /** The node at this address has answered with this STATUS. */
    void learn(ServerAddress address, Map<String, String> status) {
        int nodeId = (int) StatusText.number(status, "node_id");
        String named = status.getOrDefault("cluster_id", "");
        if (!named.isEmpty() && !named.equals(clusterId)) {
            clusterId = named;
            index = 0;
        }
        // An uncommitted entry may be replaced, so a node that has committed past it is right even with a lower index.
        long reported = StatusText.number(status, "membership_index");
        if (Math.max(reported, StatusText.number(status, "commit_index")) >= index && takeList(status, nodeId)) {
            index = reported;
        }
        if (nodeId != 0) {
            ids.put(address, nodeId);
        }
        answered.add(address);
        answered.removeIf(this::isForgotten);
        ids.keySet().removeIf(this::isForgotten);
    }

    private boolean takeList(Map<String, String> status, int nodeId) {
        Map<Integer, ServerAddress> listed = new LinkedHashMap<>();
        Set<Integer> listedLearners = new HashSet<>();
        status.forEach((key, line) -> {
            Matcher member = MEMBER.matcher(key);
            Matcher client = CLIENT_ADDRESS.matcher(line);
            ServerAddress address = member.matches() && client.find() ? parseAddress(client.group(1)) : null;
            if (address != null && listed.size() < MOST_MEMBERS) {
                int id = Integer.parseInt(member.group(1));
                listed.put(id, address);
                if ((line + ",").contains(",role=learner,")) {
                    listedLearners.add(id);
                }
            }
        });
        // A node that is about to join may list no voter. That is still better than no list at all.
        boolean hasVoters = listedLearners.size() < listed.size();
        if (listed.isEmpty() || !hasVoters && !members.isEmpty()) {
            return false;
        }
        members = listed;
        learners = hasVoters ? listedLearners : Set.of(nodeId);
        listed.forEach((id, address) -> ids.put(address, id));
        return true;
    }

    /** The best address of a member, or null. A seed comes first, because the advertised one may be out of reach. */
    ServerAddress addressOf(int id) {
        return seeds.stream().filter(seed -> isOf(seed, id)).findFirst().orElse(members.get(id));
    }

    /** The ID of the node at this address; 0 if it is unknown. */
    int idAt(ServerAddress address) {
        return ids.getOrDefault(address, 0);
    }

    boolean isOf(ServerAddress address, int id) {
        return ids.getOrDefault(address, -1) == id;
    }

    /** Whether the address is a seed, or a node of the cluster has answered there. */
    boolean isVerified(ServerAddress address) {
        return seeds.contains(address) || answered.contains(address);
    }

    /** Whether the member that advertises this address has answered at another one. */
    boolean hasAnsweredElsewhere(ServerAddress address) {
        return answered.stream().anyMatch(other -> !other.equals(address) && isOf(other, idAt(address)));
    }

    /** The address itself if it is verified, and otherwise preferably a seed of the same node. */
    ServerAddress bestAddress(ServerAddress address) {
        ServerAddress best = isVerified(address) ? null : addressOf(idAt(address));
        return best == null ? address : best;
    }

    /** The address that a node has named; null if it is missing or invalid. */
    static ServerAddress parseAddress(String address) {
        try {
            return address == null || address.isEmpty() ? null : ServerAddress.parse(address);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** False only if the node there is known to be a learner, or no member. */
    boolean isVoter(ServerAddress address) {
        Integer id = ids.get(address);
        return id == null || !isRemoved(address) && !learners.contains(id);
    }

    /** Whether the cluster has moved away from the seeds, so that another cluster may have got their addresses. */
    boolean hasLeftSeeds() {
        return index > 0
                && seeds.stream().anyMatch(this::isRemoved)
                && seeds.stream().allMatch(seed -> isRemoved(seed) || !ids.containsKey(seed));
    }

    /** Whether the address is a seed whose node is not a member any more. */
    boolean isRemoved(ServerAddress address) {
        Integer id = ids.get(address);
        return id != null && !members.isEmpty() && !members.containsKey(id);
    }

    private boolean isForgotten(ServerAddress address) {
        return !seeds.contains(address) && !members.containsValue(address);
    }
}
