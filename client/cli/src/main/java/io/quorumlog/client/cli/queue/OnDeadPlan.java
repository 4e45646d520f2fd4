package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.queue.QueueCreation.policyCommand;
import static io.quorumlog.client.cli.queue.QueueCreation.require;
import static io.quorumlog.client.cli.queue.QueueCreation.typed;
import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.GroupName;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.GroupReader.Policy;
import io.quorumlog.client.streams.StreamSettings;
import io.quorumlog.codec.record.MessageEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** {@code queue create --on-dead}: plans a queue's on-dead group as the job libraries create it. */
final class OnDeadPlan {
    static final String OPTION = "--on-dead";

    private static final long MAX_TIMEOUT_MS = 30_000;
    private static final long BACKOFF_MS = 600_000;
    private static final int MAX_GROUP_BYTES = MessageEntry.MAX_NAME_LENGTH - GroupName.ON_DEAD_PREFIX.length();

    private final QuorumLogClient client;
    private final GroupName queue;
    private final Policy queuePolicy;
    private final byte[] letters;
    private final byte[] group;

    OnDeadPlan(final QuorumLogClient client, final GroupName queue, final Policy queuePolicy) {
        this.client = client;
        this.queue = queue;
        this.queuePolicy = queuePolicy;
        letters = queue.onDead().stream();
        group = queue.onDead().group();
    }

    /** Empty if the group lacks nothing. */
    List<byte[][]> commands() {
        check();
        final GroupReader reader = new GroupReader(client, letters);
        final List<GroupReader.Group> groups = reader.groups();
        final boolean exists = groups != null && groups.stream().anyMatch(each -> Arrays.equals(each.name(), group));
        final Policy old = exists ? reader.policy(group) : Policy.OFF;
        if (old.redeliverMs() > 0) {
            return List.of();
        }
        final List<byte[][]> commands = new ArrayList<>();
        if (!exists) {
            commands.add(words("XGROUP", "CREATE", letters, group, "$", "MKSTREAM"));
        }
        commands.add(policyCommand(letters, group, old.withRedelivery(timeoutMs(), BACKOFF_MS)));
        // With this, a failure undoes the whole transaction, so a group that was created meanwhile keeps its policy.
        commands.add(words("XREQUIRE", letters));
        return commands;
    }

    private long timeoutMs() {
        return queuePolicy.redeliverMs() == 0 ? MAX_TIMEOUT_MS : Math.min(MAX_TIMEOUT_MS, queuePolicy.redeliverMs());
    }

    private void check() {
        require(
                queue.group().length <= MAX_GROUP_BYTES,
                "with " + OPTION + ", the group's name can have at most " + MAX_GROUP_BYTES + " bytes");
        require(queuePolicy.deadLetters() != null, OPTION + " needs a dead-letter stream, so add --attempts N");

        final String name = "'" + escaped(letters) + "'";
        final byte[][] redirect = policyCommand(queue.stream(), queue.group(), queuePolicy.withDeadLetters(letters));
        require(
                queue.feedsOnDead(queuePolicy),
                OPTION + " needs the dead-letter stream " + name + ", but the queue has another; to change that, run: "
                        + typed(redirect));
        require(
                !StreamSettings.of(client, letters).trimsAcknowledged(),
                name + " has TRIMACKED, which would delete its dead letters; to turn that off, run: "
                        + typed(words("xcfgset", letters, "trimacked", "off")));
    }
}
