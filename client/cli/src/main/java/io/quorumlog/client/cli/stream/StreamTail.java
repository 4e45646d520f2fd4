package io.quorumlog.client.cli.stream;

import io.quorumlog.client.cli.session.Start;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.Outage;
import io.quorumlog.client.cli.text.OutputWatch;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamInfo;
import io.quorumlog.client.streams.StreamReader;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Prints a stream's messages as they are added. It always asks for those after the last ID that it got, so a failover
 * causes neither gaps nor repeats. XREAD silently skips removed messages, so it also counts what it gets, and compares that
 * with the number that the stream has had.
 */
@NullMarked
public final class StreamTail {
    /** Well below the silence after which the client tries another node. */
    public static final long BLOCK_MS = 250;

    private final StreamReader stream;
    private final ReplyPrinter printer;
    private final @Nullable ErrorLines skips;

    private MessageId printAfter = MessageId.ZERO;
    private MessageId position = MessageId.ZERO;

    // Of all messages ever added, those up to countAfter and those received after it.
    private long accounted;
    private MessageId countAfter = MessageId.ZERO;

    /** @param skips is told of messages that were removed before they were read; null: they end the tail. */
    StreamTail(StreamReader stream, ReplyPrinter printer, @Nullable ErrorLines skips) {
        this.stream = stream;
        this.printer = printer;
        this.skips = skips;
    }

    /** Prints messages as they arrive. Once {@code stop} is true, it ends with the messages that exist then. */
    public void run(List<String> arguments, @Nullable Start option, BooleanSupplier stop) {
        begin(arguments, option);
        MessageId end = null;
        while (end == null || end.isAfter(position)) {
            boolean stops = end == null && stop.getAsBoolean();
            List<Message> page = Outage.outlast(() -> stream.after(position, stops ? 1 : BLOCK_MS), stop);
            StreamInfo info = Outage.outlast(this::info, stop);
            account(page, info);
            page.stream().filter(message -> message.id().isAfter(printAfter)).forEach(printer::message);
            printer.flush();
            if (page.isEmpty()) {
                if (end != null) {
                    return; // The stream's last message was deleted.
                }
                OutputWatch.check();
            }
            end = stops ? info.lastId() : end;
        }
    }

    private void begin(List<String> words, @Nullable Start option) {
        if (words.size() > (option == null ? 1 : 0)) {
            throw new CommandFailure("give only one of AFTER, --since and --last; try help xtail");
        }
        boolean isAtEnd = words.isEmpty() || words.get(0).equals("$");
        MessageId given = isAtEnd ? null : MessageId.parse(words.get(0));
        if (!isAtEnd && given == null) {
            throw new CommandFailure("AFTER must be a message ID such as 1798135200000-0, 0 or $");
        }
        StreamInfo info = info();
        countAfter = info.lastId();
        accounted = info.added();
        if (option != null && option.time() == null) {
            StreamReader.Suffix suffix = stream.last(option.lastEntries(), info.lastId());
            printAfter = suffix.after();
            countAfter = printAfter;
            accounted -= suffix.length();
        } else if (option != null) {
            printAfter = new MessageId(Math.max(0, option.time().toEpochMilli()), 0).previous();
        } else {
            printAfter = given == null ? info.lastId() : given;
        }
        if (printAfter.equals(MessageId.ZERO)) {
            countAfter = MessageId.ZERO;
            accounted = info.added() - info.length();
        }
        position = printAfter.isAfter(info.lastId()) ? info.lastId() : printAfter;
    }

    private StreamInfo info() {
        return Objects.requireNonNullElse(stream.info(), StreamInfo.EMPTY);
    }

    /** @param info from after the page was read. */
    private void account(List<Message> page, StreamInfo info) {
        MessageId before = position;
        for (Message message : page) {
            accounted += message.id().isAfter(countAfter) ? 1 : 0;
            position = message.id();
        }
        if (info.added() < accounted) {
            throw new CommandFailure("the stream was deleted or replaced after message " + before);
        }
        long mostUnread = info.lastId().isAfter(position) ? info.length() : 0;
        long missed = info.added() - accounted - mostUnread;
        if (missed > 0) {
            String gap = "trimmed or deleted before they were read: at least " + missed + " of the messages after "
                    + before + "; ";
            if (skips == null) {
                throw new CommandFailure(gap + "use --skip-trimmed to continue");
            }
            skips.line(gap + "continuing");
            accounted += missed;
        }
    }
}
