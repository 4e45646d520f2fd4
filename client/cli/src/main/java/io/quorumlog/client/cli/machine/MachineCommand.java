package io.quorumlog.client.cli.machine;

import static io.quorumlog.client.cli.text.Words.checkCount;

import io.quorumlog.client.MachineAdmin;
import io.quorumlog.client.MachineInfo;
import io.quorumlog.client.Replica;
import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.Keywords;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import java.util.List;
import java.util.NoSuchElementException;

/** {@code machine}: lists, protects and deletes state machines, and refuses a failed command. */
public final class MachineCommand {
    private MachineCommand() {}

    public static void run(final Session session, final Arguments options, final ReplyPrinter printer) {
        final List<byte[]> words = options.words();
        final String subcommand = Keywords.at(words, 1);
        try {
            switch (subcommand) {
                case "list" -> {
                    checkCount(words, words.size() == 2);
                    MachineList.print(MachineAdmin.list(session.client()), printer);
                }
                case "protect" -> {
                    final String name = arguments(1, session, words).getFirst();
                    MachineAdmin.protect(session.client(), name);
                    printer.line("protected the machine '" + name + "'");
                }
                case "delete" -> delete(arguments(1, session, words).getFirst(), session, options, printer);
                case "refuse" -> refuse(arguments(2, session, words), session, printer);
                default -> throw new CommandFailure("unknown subcommand '" + subcommand + "' of machine");
            }
        } catch (NoSuchElementException e) {
            throw new CommandFailure(e.getMessage() + "; try machine list");
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new CommandFailure(e.getMessage());
        }
    }

    /** Returns the arguments after the subcommand, of which there must be this many. */
    private static List<String> arguments(final int count, final Session session, final List<byte[]> words) {
        checkCount(words, words.size() == 2 + count);
        session.refuseForWriter(words);
        return Words.texts(words.subList(2, words.size()));
    }

    private static void delete(
            final String name, final Session session, final Arguments options, final ReplyPrinter printer) {
        final MachineInfo machine = MachineAdmin.describe(session.client(), name);
        final String subject = "the machine '" + name + "', with " + machine.logMessages() + " log messages and "
                + machine.snapshots().size() + " snapshots";
        if (!options.has(Confirmation.YES)
                && !session.confirmation().ask("Delete " + subject + "? Only a backup can bring its state back.")) {
            throw new CommandFailure("nothing was deleted; to delete " + subject + ", add " + Confirmation.YES);
        }
        MachineAdmin.delete(session.client(), name);
        printer.line("deleted " + subject);
    }

    private static void refuse(final List<String> arguments, final Session session, final ReplyPrinter printer) {
        final String name = arguments.get(0);
        final String command = arguments.get(1);
        Replica.refuse(session.client(), name, command);
        printer.line("refused the command " + command + " of the machine '" + name + "'; all replicas skip it");
    }
}
