package io.quorumlog.client.cli.log;

import static io.quorumlog.client.cli.text.Words.checkCount;
import static io.quorumlog.client.cli.text.Words.checkedNumber;
import static io.quorumlog.client.cli.text.Words.notANumber;
import static io.quorumlog.client.cli.text.Words.text;
import static io.quorumlog.client.cli.text.Words.texts;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UncertainException;
import io.quorumlog.client.cli.admin.ClusterCommands;
import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Freshness;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.session.Start;
import io.quorumlog.client.cli.session.Transaction;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The commands of the plain log and its writers. */
@NullMarked
public final class LogCommands {
    private LogCommands() {}

    public static void append(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() == 2);
        printer.index(appended(session, session.payload(words.get(1))));
    }

    private static long appended(Session session, byte[] payload) {
        QuorumLogClient client = session.client();
        for (int repeats = 0; ; repeats++) {
            try {
                return session.isNamedWriter() ? client.append(session.lineNumber(), payload) : client.append(payload);
            } catch (UncertainException e) {
                if (!session.mayRepeat(repeats)) {
                    throw e;
                }
            }
        }
    }

    public static void appendIf(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() == 3);
        long last = checkedNumber("last", words.get(1));
        byte[] payload = session.payload(words.get(2));
        printer.index(
                session.isNamedWriter()
                        ? session.client().appendIf(session.lineNumber(), last, payload)
                        : session.client().appendIf(last, payload));
    }

    public static void multi(Session session, List<byte[]> words, ReplyPrinter printer) {
        session.setTransaction(new Transaction()); // even if it is mistyped, so that its appends do not run one by one
        checkCount(words, words.size() == 1);
        printer.hint("batch started: finish it with exec or discard");
    }

    public static void last(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(
                words,
                words.size() == 1 || (words.size() == 2 && text(words.get(1)).equalsIgnoreCase("fresh")));
        printer.index(
                words.size() == 1 ? session.client().last() : session.client().lastFresh());
    }

    public static void read(Session session, Arguments parsed, ReplyPrinter printer) {
        List<byte[]> words = parsed.words();
        List<String> arguments = texts(words.subList(1, words.size()));
        boolean isAll = arguments.removeIf(GlobalOrder.ALL::equalsIgnoreCase);
        ReadCommand read = ReadCommand.parse(arguments, Start.ofOptions(parsed));
        if (read == null) {
            ClusterCommands.sendAsTyped(session, words, printer); // the node says what is wrong with it
        } else if (isAll) {
            new GlobalOrder(session.client(), printer, read.start(), read.freshness())
                    .read(read.count(), read.blockMs());
        } else {
            read.run(session.client(), printer);
        }
    }

    public static void tail(Session session, Arguments parsed, ReplyPrinter printer) {
        List<byte[]> words = parsed.words();
        boolean skips = parsed.has(Start.SKIP_TRIMMED);
        TailState state = parsed.value("--state").map(TailState::new).orElse(null);
        List<String> arguments = texts(words.subList(1, words.size()));
        Freshness freshness = Freshness.take(arguments);
        boolean isAll = arguments.removeIf(GlobalOrder.ALL::equalsIgnoreCase);
        if (isAll && state != null) {
            throw new CommandFailure("--state can't be combined with all; resume at the last printed index plus 1");
        }
        Start start = Start.ofOptions(parsed);
        if (start == null) {
            checkCount(words, arguments.size() == 1 || (arguments.isEmpty() && state != null));
            start = arguments.isEmpty() ? Start.at(0) : Start.ofWord(arguments.get(0));
        } else if (!arguments.isEmpty()) {
            throw Start.onlyOne();
        }
        if (start == null) {
            throw notANumber("from", words.get(1));
        }
        if (isAll) {
            new GlobalOrder(session.client(), printer, start, freshness)
                    .tail(skips ? session.errors() : null, session.stop());
            return;
        }
        if (freshness == Freshness.FRESH) {
            session.client().lastFresh(); // A tail misses nothing, so only the failure without a leader is left to add.
        }
        new TailCommand(session.client(), printer, state, skips ? session.errors() : null, freshness)
                .run(start, session.stop());
    }

    public static void trim(Session session, List<byte[]> words, ReplyPrinter printer) {
        boolean keeps = words.size() == 3 && text(words.get(2)).equalsIgnoreCase("keep");
        checkCount(words, words.size() == 2 || keeps);
        long index = checkedNumber("index", words.get(1));
        if (keeps) {
            ClusterCommands.sendIdempotent(session, words, printer);
        } else {
            ClusterCommands.withoutEntry(() -> printer.index(session.client().trim(index)));
        }
    }

    public static void writers(Session session, List<byte[]> words, ReplyPrinter printer) {
        if (words.size() > 1) {
            ClusterCommands.sendAsTyped(session, words, printer);
            return;
        }
        List<Reply> all = new ArrayList<>();
        forEachWriter(session.client(), writer -> all.add(new Reply.Array(writer)));
        if (!all.isEmpty()) {
            printer.hint("id\tname\tlast number\tlast index");
        }
        printer.reply(new Reply.Array(all));
    }

    /** Visits the ID, name, last number and last index of each writer, on all pages. */
    static void forEachWriter(QuorumLogClient client, Consumer<List<Reply>> visitor) {
        long after = 0;
        while (true) {
            Reply reply = after == 0 ? client.command("WRITERS") : client.command("WRITERS", Long.toString(after));
            if (reply instanceof Reply.Failure failure) {
                throw new CommandFailure(failure.text());
            }
            if (reply instanceof Reply.Array page && page.values().isEmpty()) {
                return;
            }
            long last = lastWriterId(reply);
            if (last <= after) {
                throw new CommandFailure("unexpected reply to WRITERS: expected writers with increasing IDs");
            }
            StreamReplies.array(reply, 1).forEach(writer -> visitor.accept(StreamReplies.array(writer, 4)));
            after = last;
        }
    }

    private static long lastWriterId(Reply reply) {
        return reply instanceof Reply.Array page
                        && page.values().get(page.values().size() - 1) instanceof Reply.Array row
                        && !row.values().isEmpty()
                        && row.values().get(0) instanceof Reply.Number id
                ? id.value()
                : 0;
    }
}
