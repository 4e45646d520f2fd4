package io.quorumlog.client.cli.admin;

import static io.quorumlog.client.cli.text.Words.checkCount;
import static io.quorumlog.client.cli.text.Words.checkedNumber;
import static io.quorumlog.client.cli.text.Words.command;
import static io.quorumlog.client.cli.text.Words.texts;

import io.quorumlog.client.Leader;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UncertainException;
import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.IdempotentChange;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.HelpText;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.codec.text.Spelling;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/** The commands that report on the cluster or control it. */
@NullMarked
public final class ClusterCommands {
    static final int MAX_MEMBER_ID = 65535;

    /** What the clients of other message brokers call our commands. */
    private static final Map<String, String> SYNONYMS = Map.ofEntries(
            Map.entry("list", "streams"),
            Map.entry("ls", "streams"),
            Map.entry("delete", "del"),
            Map.entry("rm", "del"),
            Map.entry("create", "xadd"),
            Map.entry("publish", "xadd"),
            Map.entry("produce", "xadd"),
            Map.entry("consume", "xreadgroup"),
            Map.entry("subscribe", "xtail"),
            Map.entry("retry", "requeue"),
            Map.entry("redrive", "requeue"),
            Map.entry("dlq", "requeue"),
            Map.entry("queues", "queue list"),
            Map.entry("purge", "queue purge"),
            Map.entry("pause", "queue pause"),
            Map.entry("resume", "queue resume"));

    private ClusterCommands() {}

    public static void status(Session session, List<byte[]> words, ReplyPrinter printer) {
        if (printer.isJson()) {
            checkCount(words, words.size() == 1);
            printer.status(session.client().status());
        } else {
            sendAsTyped(session, words, printer);
        }
    }

    public static void leader(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() == 1);
        Optional<Leader> leader = session.client().leader();
        printer.leader(leader.orElseThrow(() -> new CommandFailure("no leader is currently known")));
    }

    public static void members(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() == 1);
        printer.members(session.client().members());
    }

    public static void transfer(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() == 2);
        long id = checkedNumber("id", words.get(1));
        if (id > MAX_MEMBER_ID) {
            throw new CommandFailure("id " + id + ": must be from 1 to " + MAX_MEMBER_ID);
        }
        withoutEntry(() -> session.client().transfer((int) id));
        printer.line("OK");
    }

    public static void level(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() <= 2);
        if (words.size() == 2) {
            checkedNumber("level", words.get(1));
        }
        printer.level(sent(session, words, IdempotentChange::send));
    }

    public static void compaction(Session session, List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() <= 2);
        sendIdempotent(session, words, printer);
    }

    /** Sends a command as it was typed, repeats it if its reply is lost, and prints the reply. */
    public static void sendIdempotent(Session session, List<byte[]> words, ReplyPrinter printer) {
        printer.reply(sent(session, words, IdempotentChange::send));
    }

    public static void changeMembers(Session session, Arguments arguments, ReplyPrinter printer) {
        List<byte[]> words = arguments.words();
        new MembershipCommand(session.client(), printer, session.errors())
                .run(command(words), texts(words.subList(1, words.size())), !arguments.has("--no-wait"));
    }

    /** Runs a command that may end uncertain, and appends nothing. */
    public static void withoutEntry(Runnable command) {
        try {
            command.run();
        } catch (UncertainException e) {
            throw new CommandFailure(e.getMessage()); // inWords would speak of an entry
        }
    }

    /** Sends a command as it was typed, and prints its reply. */
    public static void sendAsTyped(Session session, List<byte[]> words, ReplyPrinter printer) {
        Reply reply = sent(session, words, QuorumLogClient::command);
        boolean isText = switch (command(words)) {
            case "status", "info" -> true;
            default -> false;
        };
        if (isText && reply instanceof Reply.Bulk text) {
            printer.text(text);
        } else {
            printer.reply(reply);
        }
    }

    private static Reply sent(
            Session session, List<byte[]> words, BiFunction<QuorumLogClient, byte[][], Reply> sender) {
        Reply reply;
        try {
            reply = sender.apply(session.client(), words.toArray(new byte[0][]));
        } catch (UncertainException e) {
            throw new CommandFailure(e.getMessage() + ": check before you retry");
        }
        if (reply instanceof Reply.Failure failure) {
            boolean misspelt = failure.text().startsWith("ERR unknown command")
                    && !HelpText.names().contains(command(words));
            final String meant = SYNONYMS.getOrDefault(
                    command(words), misspelt ? Spelling.closest(command(words), HelpText.names()) : null);
            throw new CommandFailure(failure.text() + (meant == null ? "" : "; did you mean '" + meant + "'?"));
        }
        return reply;
    }
}
