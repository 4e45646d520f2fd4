package io.quorumlog.client.cli.election;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.ElectionAdmin;
import io.quorumlog.client.cli.session.NamedOptions;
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
import java.util.Set;
import java.util.function.Consumer;

/** {@code election}: reads its subcommand, and evicts a holder, or deletes or protects an election. */
public final class ElectionCommand {
    public static final String NAME = "election";

    private ElectionCommand() {}

    public static void run(final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final String subcommand = Keywords.at(words, 1);
        try {
            switch (subcommand) {
                case "list" -> {
                    Words.checkCount(words, words.size() == 2);
                    ElectionList.print(ElectionAdmin.list(session.client()), printer);
                }
                case "evict" -> evict(session, words, printer);
                case "delete" -> delete(session, words, printer);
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

    private static String name(final Session session, final List<byte[]> words, final NamedOptions options) {
        Words.checkCount(words, options.others().size() == 2);
        session.refuseForWriter(words);
        return Words.text(options.others().get(1));
    }

    private static void evict(final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final String name = name(session, words, new NamedOptions(words, Set.of(), Set.of()));
        printer.line(ElectionAdmin.evict(session.client(), name)
                .map(holder -> "evicted '" + ReplyPrinter.escaped(holder.getBytes(UTF_8))
                        + "'; a successor starts once its work has ended, or else after one lease")
                .orElse("the election '" + name + "' has no holder"));
    }

    private static void protect(final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final String name = name(session, words, new NamedOptions(words, Set.of(), Set.of()));
        ElectionAdmin.protect(session.client(), name);
        printer.line("the election '" + name + "' is protected");
    }

    private static void delete(final Session session, final List<byte[]> words, final ReplyPrinter printer) {
        final NamedOptions options = new NamedOptions(words, Set.of(Confirmation.YES), Set.of());
        final String name = name(session, words, options);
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
