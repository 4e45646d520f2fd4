package io.quorumlog.client.cli.election;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.ElectionAdmin;
import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;

/** {@code election}: reads its subcommand, and evicts a holder, or deletes or protects an election. */
public final class ElectionCommand {
    public static final String NAME = "election";

    private ElectionCommand() {}

    public static void run(final Session session, final Arguments options, final ReplyPrinter printer) {
        final List<byte[]> words = options.words();
        final String subcommand = Keywords.at(words, 1);
        try {
            switch (subcommand) {
                case "list" -> {
                    Words.checkCount(words, words.size() == 2);
                    ElectionList.print(ElectionAdmin.list(session.client()), printer);
                }
                case "evict" -> evict(session, words, printer);
                case "delete" -> delete(session, options, printer);
                case "protect" -> protect(session, words, printer);
                case "run" -> throw new CommandFailure("run it from the shell: " + Options.COMMAND + " election run");
                default -> throw new CommandFailure("unknown subcommand '" + subcommand + "' of election");
            }
        } catch (NoSuchElementException e) {
            throw new CommandFailure(e.getMessage() + "; try election list");
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(e.getMessage(), Options.WRONG);
        } catch (IllegalStateException e) {
            throw new CommandFailure(e.getMessage());
        }
    }

    private static String name(final Session session, final List<byte[]> words) {
        Words.checkCount(words, words.size() == 3);
        session.refuseForWriter(words);
        return Words.text(words.get(2));
    }

    private static void evict(final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final String name = name(session, words);
        printer.line(ElectionAdmin.evict(session.client(), name)
                .map(holder -> "evicted '" + ReplyPrinter.escaped(holder.getBytes(UTF_8))
                        + "'; a successor starts once its work has ended, or else after one lease")
                .orElse("the election '" + name + "' has no holder"));
    }

    private static void protect(final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final String name = name(session, words);
        ElectionAdmin.protect(session.client(), name);
        printer.line("the election '" + name + "' is protected");
    }

    private static void delete(final Session session, final Arguments options, final ReplyPrinter printer) {
        final String name = name(session, options.words());
        if (!options.has(Confirmation.YES) && !session.confirmation().ask("Delete the election '" + name + "'?")) {
            throw new CommandFailure(
                    "nothing was deleted; to delete the election '" + name + "', add " + Confirmation.YES);
        }
        final Consumer<Duration> onWait = wait -> session.errors()
                .line("the lease was not released; waiting " + ReplyPrinter.duration(wait.toMillis())
                        + " for it to expire");
        final long token = ElectionAdmin.delete(session.client(), name, onWait);
        printer.line("deleted the election '" + name + "', whose last token was " + token);
    }
}
