package io.quorumlog.sim;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.replica.MemberSettings;
import io.quorumlog.sim.invariant.BrokenInvariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A leader trims client entries on its own only if one setting permits it on every member of which it has been told,
 * connected or not, before or after a restart. While it has not been told of a member, it trims only for a full disk.
 */
final class RetentionNeedsConsent {
    private static final String RULE = "RetentionNeedsConsent";

    private final int member;

    private final Map<Integer, Retained> told = new HashMap<>();

    RetentionNeedsConsent(final int member) {
        this.member = member;
    }

    void onGreeting(final int from, final MemberSettings settings) {
        settings.retention().forEach((id, theirs) -> {
            if (id == from) {
                told.put(id, theirs);
            } else if (id != member) {
                told.putIfAbsent(id, theirs);
            }
        });
    }

    void onDiskLost() {
        told.clear();
    }

    /** What the simulation knows about the disks. A report may arrive late, so the past counts too. */
    record Disks(boolean wasAnyLow, boolean wasAnyFull, boolean isFullOfMessages) {}

    /** @param lastDeletedMs timestamp of the newest client entry that the trim deletes */
    void onTrim(
            final List<Integer> voters,
            final Retained own,
            final ReplicaLog log,
            final long lastDeletedMs,
            final long nowMs,
            final Disks disks) {
        final List<Retained> all = new ArrayList<>();
        voters.stream().filter(told::containsKey).map(told::get).forEach(all::add);
        all.add(own);
        if (all.size() < voters.size() && !disks.wasAnyFull()) {
            throw new BrokenInvariant(RULE, "member " + member + " trims, and knows only " + told.keySet());
        }
        // A full disk lowers the limit only if plain entries have filled it.
        final boolean isFullOfEntries = disks.wasAnyFull() && !disks.isFullOfMessages();
        final boolean isTooLarge =
                all.stream().allMatch(each -> each.bytes() > 0 && (log.bytes() > each.bytes() || isFullOfEntries));
        final boolean isExpired = all.stream().allMatch(each -> each.ms() > 0 && nowMs - lastDeletedMs > each.ms());
        final boolean isLow = disks.wasAnyLow() && all.stream().allMatch(each -> each.freeBytes() > 0);
        if (!isTooLarge && !isExpired && !isLow) {
            throw new BrokenInvariant(
                    RULE,
                    "member " + member + " trims entries of age " + (nowMs - lastDeletedMs) + " ms from a log of "
                            + log.bytes() + " bytes, against " + all);
        }
    }
}
