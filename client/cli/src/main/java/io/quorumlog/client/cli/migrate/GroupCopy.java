package io.quorumlog.client.cli.migrate;

import static io.quorumlog.client.streams.StreamReplies.number;

import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/** Copies and compares one stream's groups. A row of XPENDING is the ID, the consumer, the idle time and the delivery count. */
final class GroupCopy {
    // What the comparison has counted.
    long groups;
    long pending;
    long deleted;

    private final RemoteStream source;
    private final RemoteStream target;
    private final long added;
    private boolean lacksPending;

    GroupCopy(RemoteStream source, RemoteStream target, long added) {
        this.source = source;
        this.target = target;
        this.added = added;
    }

    /** Of the target's groups that this copy has not made, returns those that stay, and reports those that the source's replace. */
    List<String> foreign(CopyState state, Findings replaced) throws IOException {
        List<String> names = new ArrayList<>(target.groupNames());
        // The group without a name only creates an empty stream.
        names.removeIf(name -> name.isEmpty() || state.hasGroup(source.key(), name));
        for (String name : names.isEmpty() ? List.<String>of() : source.groupNames()) {
            String group = Server.shown(name) + " of " + Server.shown(target.key());
            if (names.remove(name)) {
                // Version 0.4 has not listed the groups that it copied before an interruption.
                if (!target.pending(name).next().isEmpty() && !hasEqualPending(name)) {
                    throw new StreamException(
                            "group " + group + " was created on " + target.server().name
                                    + ", and has pending messages there; acknowledge them or destroy the group, so that the source's can replace it");
                }
                replaced.add(group);
            }
        }
        return names;
    }

    void copy(boolean hasNack, CopyState state) throws IOException {
        Server out = target.server();
        List<RemoteStream.Group> wanted = source.groups(added);
        wanted.forEach(group -> state.addGroup(source.key(), group.name()));
        state.save();
        for (String old : target.groupNames()) {
            if (old.isEmpty() || state.hasGroup(source.key(), old)) {
                out.write("XGROUP", "DESTROY", target.key(), old);
            }
        }
        for (RemoteStream.Group group : wanted) {
            out.write(
                    "XGROUP", "CREATE", target.key(), group.name(), group.lastId(), "ENTRIESREAD", group.entriesRead());
            for (String consumer : source.consumers(group.name())) {
                out.write("XGROUP", "CREATECONSUMER", target.key(), group.name(), consumer);
            }
            copyPending(group.name(), hasNack);
        }
    }

    /** A message that waits for a retry becomes pending with its delay, so that no worker of the target can get it early. */
    private void copyPending(String group, boolean hasNack) throws IOException {
        Server out = target.server();
        Pages rows = out.clusterId == null ? source.pending(group) : source.pendingWithTimes(group);
        boolean hasPolicy = false;
        for (List<Reply> row = rows.next(); !row.isEmpty(); ) {
            long delayMs = RetryTimes.delayMs(row);
            if (delayMs > 0) {
                if (!hasPolicy) {
                    // Setting a delay needs REDELIVER. The delay then outlasts that policy.
                    out.write("XGROUP", "POLICY", target.key(), group, "REDELIVER", RetryTimes.MAX_DELAY_MS);
                    hasPolicy = true;
                }
                out.write(
                        "XNACK",
                        target.key(),
                        group,
                        "FAIL",
                        "IDS",
                        1,
                        row.get(0),
                        "RETRYCOUNT",
                        number(row.get(3)),
                        "FORCE",
                        "DELAY",
                        delayMs);
                row = rows.next();
                continue;
            }
            List<Reply> delivery = row.subList(1, 4);
            List<Reply> ids = new ArrayList<>(List.of(row.get(0)));
            for (row = rows.next(); isAlike(row, delivery) && ids.size() < 100; row = rows.next()) {
                ids.add(row.get(0));
            }
            claim(group, ids, delivery, hasNack);
        }
        if (hasPolicy) {
            out.write("XGROUP", "POLICY", target.key(), group, "OFF");
        }
    }

    private static boolean isAlike(List<Reply> row, List<Reply> delivery) {
        return !row.isEmpty() && row.subList(1, 4).equals(delivery) && RetryTimes.delayMs(row) == 0;
    }

    private void claim(String group, List<Reply> ids, List<Reply> delivery, boolean hasNack) throws IOException {
        long idleMs = number(delivery.get(1));
        boolean releases = idleMs < 0 && hasNack;
        List<Object> words = new ArrayList<>(
                releases
                        ? List.of("XNACK", target.key(), group, "FAIL", "IDS", ids.size())
                        : List.of("XCLAIM", target.key(), group, delivery.get(0), 0));
        words.addAll(ids);
        words.addAll(List.of("RETRYCOUNT", number(delivery.get(2)), "FORCE"));
        words.addAll(releases ? List.of() : List.of(idleMs < 0 ? "TIME" : "IDLE", Math.max(0, idleMs), "JUSTID"));
        target.server().write(words.toArray());
    }

    boolean isEqual(CopyState state) throws IOException {
        List<RemoteStream.Group> wanted = source.groups(added);
        List<RemoteStream.Group> copies = new ArrayList<>(target.groups(added));
        copies.removeIf(group -> !state.hasGroup(source.key(), group.name()));
        if (!wanted.equals(copies)) {
            return false;
        }
        groups = wanted.size();
        for (RemoteStream.Group group : wanted) {
            if (!new HashSet<>(target.consumers(group.name())).containsAll(source.consumers(group.name()))
                    || !hasEqualPending(group.name())) {
                return false;
            }
        }
        return true;
    }

    /** No command makes the ID of a deleted message pending. */
    private boolean hasEqualPending(String group) throws IOException {
        Pages originals = source.pending(group);
        Pages copies = target.pending(group);
        List<Reply> copy = copies.next();
        for (List<Reply> row = originals.next(); !row.isEmpty() && !lacksPending; row = originals.next()) {
            if (!copy.isEmpty()
                    && copy.subList(0, 2).equals(row.subList(0, 2))
                    && copy.get(3).equals(row.get(3))) {
                pending++;
                copy = copies.next();
            } else {
                deleted++;
                target.server()
                        .send(
                                found -> lacksPending |=
                                        !StreamReplies.array(found, 0).isEmpty(),
                                "XRANGE",
                                target.key(),
                                row.get(0),
                                row.get(0));
            }
        }
        target.server().drain();
        return copy.isEmpty() && !lacksPending;
    }
}
