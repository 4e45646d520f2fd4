package io.quorumlog.client.cli.admin;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import io.quorumlog.client.Member;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.cli.backup.ClusterNodes;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.Requests;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.streams.OutcomeStreams;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * {@code erase}: has every member delete the files that hold what the log contained at the start. It repeats the same commands until
 * each member reports that, so it continues through a failover.
 */
@NullMarked
final class EraseCommand {

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long REPLY_NS = TimeUnit.SECONDS.toNanos(5);

    private final ClusterNodes nodes;
    private final QuorumLogClient client;
    private final Output output;
    private final ErrorLines errors;
    private final Duration patience;

    /** The last index whose entry must leave the disks. */
    private long lastIndex;
    /** The log must be trimmed to here, because the members' files end at different indexes. */
    private long trimIndex;
    /** The highest first index that a member has reported. */
    private long firstIndex;

    private String delay = "";
    private final Set<Integer> awaited = new HashSet<>();
    /** What each member may still hold beside its log, with the remedy. */
    private final List<String> remnants = new ArrayList<>();

    /** @param patience how long it waits without progress */
    EraseCommand(
            final ClusterNodes nodes,
            final QuorumLogClient client,
            final Output output,
            final ErrorLines errors,
            final Duration patience) {
        this.nodes = nodes;
        this.client = client;
        this.output = output;
        this.errors = errors;
        this.patience = patience;
    }

    void run(final BooleanSupplier isConfirmed) throws IOException {
        check(false);
        errors.line(
                "erase copies all live messages and plain entries, and deletes the log's current files on all members."
                        + " The history of READ ... ALL then starts after them");
        keptOutcomes().ifPresent(text -> errors.line("erase keeps " + text));
        if (!isConfirmed.getAsBoolean()) {
            throw new CommandFailure("nothing was erased; to confirm without a terminal, add " + Confirmation.YES);
        }
        check(true);
        final Optional<String> outcomes = keptOutcomes();
        awaitDeletion();
        output.line("erased: no member's log files hold a message or plain entry that was deleted before index "
                + (lastIndex + 1));
        output.line("a READ ... ALL that gets TRIMMED can continue from index " + firstIndex
                + "; messages before it that it had not read are only in their streams");
        output.line(
                "not erased: backups, the disks of removed members, and dead letters, which are messages of their own");
        outcomes.ifPresent(text -> output.line("not erased: " + text));
        output.line("run backup --full now, and then delete the older chains, which may keep the deleted messages");
        if (!remnants.isEmpty()) {
            throw new CommandFailure(
                    "the deleted messages may remain outside the log files: " + String.join("; ", remnants));
        }
    }

    private Optional<String> keptOutcomes() {
        final List<byte[]> streams = OutcomeStreams.notEmpty(client);
        if (streams.isEmpty()) {
            return Optional.empty();
        }
        final String names =
                streams.stream().map(name -> "'" + escaped(name) + "'").collect(Collectors.joining(", "));
        return Optional.of("the keys, fields and results of done and canceled jobs in " + names
                + "; to erase those, first remove them with queue delete or xtrim");
    }

    private void check(final boolean isConfirmed) throws IOException {
        for (final Member member : client.members()) {
            try {
                open(member).close();
            } catch (IOException e) {
                throw new CommandFailure("nothing was erased: " + absent(member, e) + "; " + remedy(member));
            }
        }
        try (NodeConnection leader = nodes.openLeader()) {
            // The check also deletes the failure records, which must wait for the confirmation.
            // The leader replies after it has swept the rows of deleted jobs.
            lastIndex = ask(leader, isConfirmed ? "CHECK" : "CHECK DRYRUN", Math.max(REPLY_NS, patience.toNanos()));
        }
    }

    /** Only the leader can tell a member that is down from one that is out of this client's reach. */
    private String remedy(final Member member) {
        final String reach = "run erase where every member's own client address can be reached";
        try (NodeConnection leader = nodes.openLeader()) {
            return "leader".equals(leader.status().get("role"))
                            && leader.status()
                                    .getOrDefault("member_" + member.id(), "")
                                    .contains(",connected=no")
                    ? "the leader can't reach it either, so start it, or remove it from the cluster"
                    : reach;
        } catch (IOException | UnavailableException e) {
            return reach;
        }
    }

    private static String absent(final Member member, final IOException cause) {
        return "member " + member.id() + " at " + member.clientAddress() + " " + cause.getMessage();
    }

    private NodeConnection open(final Member member) throws IOException {
        if (member.clientAddress().isEmpty()) {
            throw new IOException("has no known address");
        }
        final NodeConnection node =
                nodes.open(ServerAddress.parseList(member.clientAddress()).get(0));
        if (!Integer.toString(member.id()).equals(node.status().get("node_id"))) {
            node.close();
            throw new IOException("is answered by another node");
        }
        return node;
    }

    private void awaitDeletion() {
        final Map<Integer, Long> first = new HashMap<>();
        final Map<Integer, Long> stored = new HashMap<>();
        long progressNs = System.nanoTime();
        long shownTenths = -1;
        while (true) {
            final Map<Integer, Long> before = Map.copyOf(stored);
            if (step(stored)) {
                errors.line("erasing: 100%");
                return;
            }
            stored.forEach(first::putIfAbsent);
            final long tenths = stored.keySet().stream()
                    .mapToLong(id -> tenths(first.getOrDefault(id, 0L), stored.getOrDefault(id, 0L)))
                    .min()
                    .orElse(0);
            if (tenths > shownTenths) {
                shownTenths = tenths;
                errors.line("erasing: " + 10 * tenths + "%");
            }
            progressNs = stored.equals(before) ? progressNs : System.nanoTime();
            if (System.nanoTime() - progressNs > patience.toNanos()) {
                throw new CommandFailure("not erased: no file was deleted for " + patience.toSeconds() + " s, because "
                        + delay + "; run erase again when that is solved, or with a longer --timeout");
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private long tenths(final long first, final long stored) {
        return stored > lastIndex ? 10 : 10 * (stored - first) / Math.max(1, lastIndex + 1 - first);
    }

    /** Returns whether all members are done. It puts the first index in each one's files into {@code stored}. */
    private boolean step(final Map<Integer, Long> stored) {
        String absence = "";
        boolean isDone = true;
        remnants.clear();
        try {
            for (final Member member : client.members()) {
                try (NodeConnection node = open(member)) {
                    isDone &= isErased(member.id(), node, stored);
                } catch (IOException e) {
                    isDone = false;
                    absence = absent(member, e);
                    if (awaited.add(member.id())) {
                        errors.line("waiting, because " + absence);
                    }
                }
            }
            delay = absence.isEmpty() ? delay : absence;
            if (!isDone && trimIndex > 0) {
                try (NodeConnection leader = nodes.openLeader()) {
                    ask(leader, "TRIM " + trimIndex, REPLY_NS);
                }
            }
            return isDone;
        } catch (IOException | UnavailableException e) {
            delay = String.valueOf(e.getMessage());
            return false;
        }
    }

    private boolean isErased(final int id, final NodeConnection node, final Map<Integer, Long> stored)
            throws IOException {
        final long first = Words.number(node.status().getOrDefault("first_stored_index", ""));
        firstIndex = Math.max(firstIndex, Words.number(node.status().getOrDefault("first_index", "")));
        if (first > 0) {
            stored.put(id, Math.min(first, lastIndex + 1));
        }
        if (first > lastIndex) {
            remnantsOf(id, node).ifPresent(remnants::add);
            return true;
        }
        trimIndex = Math.max(trimIndex, ask(node, "CLOSE " + lastIndex, REPLY_NS));
        delay = "member " + id + " keeps its files; its STATUS has kept_for:"
                + node.status().getOrDefault("kept_for", "");
        return false;
    }

    /** They are only reported, because they may be the only copy of other data. */
    private static Optional<String> remnantsOf(final int id, final NodeConnection node) throws IOException {
        final Reply reply = call(node, "REMNANTS", REPLY_NS);
        if (reply instanceof Reply.Failure failure) {
            return Optional.of("member " + id + " can't list its damaged-N directories (" + failure.text()
                    + "), so look for them in its data directory, and delete them");
        }
        final String paths = StreamReplies.array(reply, 0).stream()
                .map(path -> escaped(StreamReplies.bytes(path)))
                .collect(Collectors.joining(", "));
        return paths.isEmpty()
                ? Optional.empty()
                : Optional.of("member " + id + " keeps " + paths
                        + ", so salvage what you still need from there, delete the rest, and run erase again");
    }

    private static Reply call(final NodeConnection node, final String arguments, final long timeoutNs)
            throws IOException {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        node.send(Requests.of(("ERASE " + arguments).split(" ")), deadlineNs);
        return node.receive(deadlineNs);
    }

    /** An error that a failover can cause is an {@link IOException}. */
    private static long ask(final NodeConnection node, final String arguments, final long timeoutNs)
            throws IOException {
        final Reply reply = call(node, arguments, timeoutNs);
        if (reply instanceof Reply.Failure failure) {
            if (Set.of("NOTLEADER", "NOLEADER", "UNCERTAIN").contains(failure.code())) {
                throw new IOException(failure.text());
            }
            throw new CommandFailure("not erased: " + failure.text().replaceFirst("^ERR ", ""));
        }
        return StreamReplies.number(reply);
    }
}
