package io.quorumlog.client.cli.stream;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.Start;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.OutcomeStreams;
import io.quorumlog.client.streams.StreamInfo;
import io.quorumlog.client.streams.StreamNames;
import io.quorumlog.client.streams.StreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Lists streams and their consumer groups, and prints ranges of their messages. */
@NullMarked
final class StreamCommands {
    private final QuorumLogClient client;
    private final ReplyPrinter printer;
    private boolean hasPrinted;

    StreamCommands(QuorumLogClient client, ReplyPrinter printer) {
        this.client = client;
        this.printer = printer;
    }

    void list(byte[] pattern) {
        scan(pattern, this::describe);
        sayIfNone("streams");
    }

    void scan(byte[] pattern, Consumer<byte[]> visitor) {
        StreamNames.forEach(client, pattern, visitor.andThen(_ -> printer.flush()));
    }

    private void sayIfNone(String what) {
        if (!hasPrinted) {
            printer.none(what);
        }
    }

    private void describe(byte[] name) {
        StreamInfo info = new StreamReader(client, name).info();
        if (info != null) { // It may have been deleted since the scan.
            final byte[] queue = printer.isForPerson() ? OutcomeStreams.queueOf(client, name) : null;
            final String remark = queue == null ? "" : "  (outcomes of the queue " + ReplyPrinter.escaped(queue) + ")";
            printer.stream(name, info, remark, !hasPrinted);
            hasPrinted = true;
        }
    }

    void allGroups() {
        scan(new byte[] {'*'}, this::describeGroups); // A stream may have been deleted since the scan.
        sayIfNone("groups");
    }

    void groups(byte[] stream) {
        if (!describeGroups(stream)) {
            throw new CommandFailure("there is no stream '" + ReplyPrinter.escaped(stream) + "'; try streams");
        }
        sayIfNone("groups");
    }

    /** Returns false if the stream does not exist. */
    private boolean describeGroups(byte[] stream) {
        GroupReader reader = new GroupReader(client, stream);
        List<GroupReader.Group> groups = reader.groups();
        if (groups == null) {
            return false;
        }
        for (GroupReader.Group group : groups) {
            printer.group(stream, group, reader.oldestPending(group), !hasPrinted);
            hasPrinted = true;
        }
        return true;
    }

    void consumers(byte[] stream, byte[] group) {
        for (GroupReader.Consumer consumer : new GroupReader(client, stream).consumers(group)) {
            printer.consumer(consumer, !hasPrinted);
            hasPrinted = true;
        }
        sayIfNone("consumers");
    }

    /**
     * Returns whether it has found a message.
     *
     * @param arguments those after the name: {@code [FROM TO] [count N]}.
     * @param start replaces {@code FROM TO}.
     */
    boolean range(byte[] name, List<String> arguments, @Nullable Start start, boolean isReversed) {
        List<String> rest = new ArrayList<>(arguments);
        long count = takeCount(rest);
        if (!rest.isEmpty() && (rest.size() != 2 || start != null)) {
            String command = isReversed ? "xrevrange" : "xrange";
            throw new CommandFailure("invalid arguments for '" + command + "'");
        }
        StreamReader stream = new StreamReader(client, name);
        Consumer<Message> print = message -> {
            printer.message(message);
            hasPrinted = true;
        };
        if (isReversed) {
            stream.backward(rest.isEmpty() ? "+" : rest.get(0), rest.isEmpty() ? "-" : rest.get(1), count, print);
        } else if (start == null) {
            stream.forward(rest.isEmpty() ? "-" : rest.get(0), rest.isEmpty() ? "+" : rest.get(1), count, print);
        } else if (start.time() != null) {
            stream.forward(Long.toString(Math.max(0, start.time().toEpochMilli())), "+", count, print);
        } else {
            printLast(stream, start.lastEntries(), count, print);
        }
        sayIfNone("messages");
        return hasPrinted;
    }

    private static void printLast(StreamReader stream, long last, long count, Consumer<Message> print) {
        StreamInfo info = stream.info();
        if (info == null) {
            return;
        }
        StreamReader.Suffix suffix = stream.last(last, info.lastId());
        if (suffix.length() > 0) {
            stream.forward("(" + suffix.after(), info.lastId().toString(), count, print);
        }
    }

    static long takeCount(List<String> words) {
        int at = words.size() - 2;
        if (at < 0 || !words.get(at).equalsIgnoreCase("count")) {
            return Long.MAX_VALUE;
        }
        long count = Words.checkedNumber("count", words.get(at + 1).getBytes(StandardCharsets.UTF_8));
        words.subList(at, at + 2).clear();
        return count;
    }
}
