package io.quorumlog.client.cli.session;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Collects the commands between multi and exec. Nothing is sent before exec, and nothing after an error. */
public final class Transaction {
    private final List<byte[]> payloads = new ArrayList<>();
    private final List<byte[][]> commands = new ArrayList<>();
    private long bytes;
    private Long last; // the condition, or null
    private boolean aborted;

    /** @param condition of appendif, or null. */
    public void add(Long condition, byte[] payload) {
        if (condition != null && last != null && !condition.equals(last)) {
            throw new CommandFailure("all conditions of a batch refer to the log before it, so " + last + " and "
                    + condition + " can't both hold");
        }
        queue(
                condition == null
                        ? StreamReplies.words("APPEND", payload)
                        : StreamReplies.words("APPENDIF", condition, payload),
                payload.length);
        last = condition == null ? last : condition;
        payloads.add(payload);
    }

    public void add(List<byte[]> streamCommand) {
        queue(
                streamCommand.toArray(new byte[0][]),
                streamCommand.stream().mapToLong(word -> word.length).sum());
    }

    private void queue(byte[][] command, long length) {
        bytes += length;
        if (commands.size() == QuorumLogClient.MAX_BATCH_ENTRIES
                || (!commands.isEmpty() && bytes > QuorumLogClient.MAX_BATCH_BYTES)) {
            throw new CommandFailure("a batch holds at most " + QuorumLogClient.MAX_BATCH_ENTRIES + " entries and "
                    + QuorumLogClient.MAX_BATCH_BYTES + " bytes");
        }
        commands.add(command);
    }

    public void abort() {
        aborted = true;
    }

    /**
     * Runs the commands, and prints a line for each.
     *
     * @param lastNumber a named writer's sequence number for the last entry; 0 if the writer has no name.
     */
    public void exec(
            QuorumLogClient client,
            long lastNumber,
            BiFunction<List<byte[]>, Reply, Reply> errorCheck,
            ReplyPrinter printer) {
        if (aborted) {
            throw new CommandFailure("the batch was discarded because of an earlier error");
        }
        if (commands.size() == payloads.size()) {
            append(client, lastNumber).forEach(printer::index);
            return;
        }
        Reply reply = errorCheck.apply(List.of(StreamReplies.words("exec")), client.transaction(commands));
        printer.reply(reply);
        if (StreamReplies.array(reply, 0).stream().anyMatch(Reply.Failure.class::isInstance)) {
            throw new CommandFailure("a command of the transaction failed, and the others took effect");
        }
    }

    private List<Long> append(QuorumLogClient client, long lastNumber) {
        if (payloads.isEmpty()) {
            return List.of();
        }
        if (lastNumber == 0) {
            return last == null ? client.appendAll(payloads) : client.appendAllIf(last, payloads);
        }
        long number = lastNumber - payloads.size() + 1;
        return last == null ? client.appendAll(number, payloads) : client.appendAllIf(number, last, payloads);
    }
}
