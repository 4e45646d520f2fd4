package io.quorumlog.client.cli.stream;

import static io.quorumlog.client.cli.text.Words.checkCount;
import static io.quorumlog.client.cli.text.Words.command;
import static io.quorumlog.client.cli.text.Words.text;
import static io.quorumlog.client.cli.text.Words.texts;

import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.session.Start;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Format;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.streams.Requeue;
import io.quorumlog.client.streams.StreamReader;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.client.streams.TrackedJobs;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.resp.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Turns the words of the stream and group commands into calls. */
@NullMarked
public final class StreamDispatch {
    private static final Map<String, Command> ON_NODES = Arrays.stream(Command.values())
            .filter(command -> command.is(CommandFlag.AS_IN_REDIS))
            .collect(Collectors.toMap(Command::lowerCaseName, command -> command));

    private StreamDispatch() {}

    /** Whether a node has a stream command of this name. */
    public static boolean isOnNodes(String name) {
        return ON_NODES.containsKey(name);
    }

    /** Null unless a node has a stream command of this name. */
    public static @Nullable Command onNodes(final String name) {
        return ON_NODES.get(name);
    }

    public static void streams(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() <= 2);
        new StreamCommands(session.client(), printer)
                .list(words.size() == 2 ? session.payload(words.get(1)) : new byte[] {'*'});
    }

    public static void groups(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() <= 2);
        StreamCommands streams = new StreamCommands(session.client(), printer);
        if (words.size() == 2) {
            streams.groups(session.payload(words.get(1)));
        } else {
            streams.allGroups();
        }
    }

    public static void consumers(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() == 3);
        new StreamCommands(session.client(), printer)
                .consumers(session.payload(words.get(1)), session.payload(words.get(2)));
    }

    public static void pending(Session session, List<byte[]> words, ReplyPrinter printer) {
        GroupCommands group = group(session, words, printer);
        List<String> rest = texts(words.subList(2, words.size()));
        long limit = StreamCommands.takeCount(rest);
        checkCount(words, rest.size() == 1);
        group.pending(session.payload(words.get(2)), limit);
    }

    public static void waiting(final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        checkCount(words, words.size() <= 3);
        new WaitingCommand(session.client(), printer)
                .run(words.stream().skip(1).map(session::payload).toList());
    }

    public static void seek(Session session, List<byte[]> words, ReplyPrinter printer) {
        GroupCommands group = group(session, words, printer);
        session.refuseForWriter(words);
        checkCount(words, words.size() == 4);
        group.seek(session.payload(words.get(2)), text(words.get(3)));
        if (TrackedJobs.of(session.client(), session.payload(words.get(1)), session.payload(words.get(2))) != null) {
            session.errors()
                    .line(
                            "warning: skipped tracked jobs become unknown, and replayed jobs run even if their key is held");
        }
    }

    public static void requeue(final Session session, final Arguments options, final ReplyPrinter printer) {
        final List<byte[]> words = options.words();
        final GroupCommands group = group(session, words, printer);
        session.refuseForWriter(words);
        group.requeue(
                texts(words.subList(2, words.size())),
                new Requeue.Options(
                        options.value("--to").map(session::payload).orElse(null),
                        options.value("--group").map(session::payload).orElse(null),
                        options.has("--all-groups")),
                session.errors());
    }

    private static GroupCommands group(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() >= 2);
        return new GroupCommands(session.client(), printer, session.payload(words.get(1)));
    }

    public static void read(Session session, Arguments options, ReplyPrinter printer) {
        List<byte[]> words = options.words();
        checkCount(words, words.size() >= 2);
        byte[] name = session.payload(words.get(1));
        List<String> arguments = texts(words.subList(2, words.size()));
        if (command(words).equals("xtail")) {
            boolean skips = options.has(Start.SKIP_TRIMMED);
            new StreamTail(new StreamReader(session.client(), name), printer, skips ? session.errors() : null)
                    .run(arguments, Start.ofOptions(options), session.stop());
        } else {
            final boolean hasMessages = new StreamCommands(session.client(), printer)
                    .range(
                            name,
                            arguments,
                            Start.ofOptions(options),
                            command(words).equals("xrevrange"));
            if (!hasMessages
                    && session.client().command(StreamReplies.words("EXISTS", name)) instanceof Reply.Number streams
                    && streams.value() == 0) {
                session.errors().line("warning: there is no stream '" + ReplyPrinter.escaped(name) + "'; try streams");
            }
        }
    }

    /** Sends a command that the nodes have. An option after the words that it needs must not become a name. */
    public static void send(Session session, List<byte[]> typed, ReplyPrinter printer) {
        Command known = Objects.requireNonNull(ON_NODES.get(command(typed)));
        boolean hasOption = false;
        for (int i = 1; i < typed.size() && known != Command.XADD; i++) {
            String word = text(typed.get(i));
            hasOption = known.takes(i) && Options.isOption(word) && !ValueArguments.isFreeText(typed, i);
            final boolean isOwn = known == Command.XPENDING && word.equals("--json") && i == typed.size() - 1;
            if (hasOption && !isOwn) {
                throw new CommandFailure("nothing was sent: put " + word + " before " + command(typed)
                        + "; if it is a name, use --escaped and write \\x2d" + word.substring(1));
            }
        }
        List<byte[]> words = session.unescaped(hasOption ? typed.subList(0, typed.size() - 1) : typed);
        Reply reply = known.is(CommandFlag.LEADER_ONLY)
                ? changeStream(session, words)
                : StreamReplies.checked(session.client().command(words.toArray(new byte[0][])));
        switch (command(words)) {
            case "xpending" -> printer.as(hasOption ? Format.JSON : null).pending(reply);
            case "xjobadd" -> JobReplies.submission(words.get(2), reply, printer);
            case "xjobget" -> JobReplies.records(reply, printer);
            case "xjoblist" -> JobReplies.page(reply, printer);
            case "xjobcancel" -> JobReplies.verdict("canceled", reply, printer);
            case "xjobretry" -> JobReplies.verdict("retried", reply, printer);
            default -> printer.reply(reply);
        }
    }

    private static Reply changeStream(Session session, List<byte[]> words) {
        session.refuseForWriter(words);
        boolean retries = command(words).equals(StreamWrites.XADD);
        final List<String> warnings = TrackingWarning.before(words, session.client());
        for (int repeats = 0; ; repeats++) {
            Reply reply = StreamWrites.sendOne(session.client(), words);
            if (!retries || !StreamWrites.isUncertain(reply) || !session.mayRepeat(repeats)) {
                if (reply instanceof Reply.Number changed && changed.value() > 0) {
                    warnings.forEach(session.errors()::line);
                }
                if (reply instanceof Reply.Simple) {
                    RetentionWarning.after(words, session);
                }
                return StreamWrites.checked(words, reply);
            }
        }
    }
}
