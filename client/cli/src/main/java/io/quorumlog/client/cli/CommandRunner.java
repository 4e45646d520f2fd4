package io.quorumlog.client.cli;

import static io.quorumlog.client.cli.text.Words.checkCount;
import static io.quorumlog.client.cli.text.Words.checkedNumber;
import static io.quorumlog.client.cli.text.Words.command;

import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.session.Transaction;
import io.quorumlog.client.cli.stream.StreamDispatch;
import io.quorumlog.client.cli.stream.StreamWrites;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.streams.StreamException;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Carries out one command and prints its result; the same for arguments, lines and the prompt. */
final class CommandRunner {
    final Slips slips;
    private final Session session;

    CommandRunner(Session session) {
        this.session = session;
        slips = new Slips(session);
    }

    /**
     * Runs a command.
     *
     * @param typed at least one; the first is the command, in any case.
     * @param stop asked while a tail runs: whether it shall end with what is committed now.
     * @throws io.quorumlog.client.QuorumLogException if it failed.
     * @throws Output.ClosedException if its result could not be written.
     */
    void run(List<byte[]> typed, ReplyPrinter printer, BooleanSupplier stop) {
        session.setStop(stop);
        try {
            MisplacedOptions.check(typed);
            slips.check(typed);
            final List<byte[]> words = DurationArguments.asNumbers(typed);
            Transaction open = session.transaction();
            if (open == null) {
                CliCommands.run(session, words, printer);
            } else {
                runInBatch(open, words, printer);
            }
        } catch (CommandFailure e) {
            session.abortBatch();
            throw e;
        } catch (StreamException e) {
            throw new CommandFailure(e.getMessage());
        }
    }

    private void runInBatch(Transaction open, List<byte[]> words, ReplyPrinter printer) {
        switch (command(words)) {
            case "append" -> {
                checkCount(words, words.size() == 2);
                open.add(null, session.payload(words.get(1)));
                printer.hint("queued");
            }
            case "appendif" -> {
                checkCount(words, words.size() == 3);
                open.add(checkedNumber("last", words.get(1)), session.payload(words.get(2)));
                printer.hint("queued");
            }
            case "exec" -> {
                checkCount(words, words.size() == 1);
                session.setTransaction(null);
                open.exec(
                        session.client(),
                        session.isNamedWriter() ? session.lineNumber() : 0,
                        StreamWrites::checked,
                        printer);
            }
            case "discard" -> {
                session.setTransaction(null);
                printer.hint("discarded");
            }
            default -> {
                if (!StreamDispatch.isOnNodes(command(words))) {
                    throw new CommandFailure(
                            "only append, appendif, stream commands, exec and discard are allowed after multi");
                }
                session.refuseForWriter(words);
                open.add(session.unescaped(words));
                printer.hint("queued");
            }
        }
    }
}
