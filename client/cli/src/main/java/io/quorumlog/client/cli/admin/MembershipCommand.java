package io.quorumlog.client.cli.admin;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UncertainException;
import io.quorumlog.client.cli.members.MemberList;
import io.quorumlog.client.cli.members.MembershipChange;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs add, remove or replace. The result is the membership entry's index; everything else is a note. */
public final class MembershipCommand {
    private static final String REPEAT = "check with members, or run the command again";
    private static final String CONTINUES = "the change continues in the cluster; " + REPEAT;

    private final QuorumLogClient client;
    private final ReplyPrinter printer;
    private final ErrorLines errors;
    private volatile String onExit = "the change may or may not take effect; " + REPEAT;

    MembershipCommand(QuorumLogClient client, ReplyPrinter printer, ErrorLines errors) {
        this.client = client;
        this.printer = printer;
        this.errors = errors;
    }

    public void run(String command, List<String> arguments, boolean waits) {
        Supplier<MembershipChange> request = parse(command, arguments);
        // Only the prompt turns Ctrl-C into an interrupt. Elsewhere it ends the process.
        Thread farewell = new Thread(() -> errors.line("stopped: " + onExit));
        Runtime.getRuntime().addShutdownHook(farewell);
        try {
            finish(send(request), waits);
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(farewell);
            } catch (IllegalStateException e) {
                // The process is ending already.
            }
        }
    }

    private Supplier<MembershipChange> parse(String command, List<String> words) {
        if (command.equals("add") && words.size() == 3) {
            return () -> MembershipChange.add(client, id(words.get(0)), words.get(1), words.get(2));
        }
        if (command.equals("remove") && words.size() == 1) {
            return () -> MembershipChange.remove(client, id(words.get(0)));
        }
        if (command.equals("replace") && words.size() == 4) {
            return () ->
                    MembershipChange.replace(client, id(words.get(0)), id(words.get(1)), words.get(2), words.get(3));
        }
        throw new CommandFailure("wrong number of arguments for '" + command + "'");
    }

    private static int id(String word) {
        long id = Words.number(word);
        if (id < 1 || id > ClusterCommands.MAX_MEMBER_ID) {
            throw new CommandFailure("id '" + word + "': must be from 1 to " + ClusterCommands.MAX_MEMBER_ID);
        }
        return (int) id;
    }

    private static MembershipChange send(Supplier<MembershipChange> request) {
        try {
            return request.get();
        } catch (UncertainException e) {
            throw new CommandFailure(e.getMessage() + "; " + REPEAT);
        }
    }

    private void finish(MembershipChange change, boolean waits) {
        onExit = CONTINUES;
        Optional<MemberList> members;
        try {
            members = waits ? Optional.of(change.await(progress -> note(progress.text()))) : change.members();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure(CONTINUES);
        } catch (MembershipChange.CancelledException e) {
            throw new CommandFailure(e.getMessage());
        }
        members.flatMap(MemberList::warning).ifPresent(this::note);
        if (members.filter(MemberList::hasSharedAddress).isPresent()) {
            note("two members now have the same address: run add for each other member that has moved");
        } else {
            note("set cluster=" + members.map(MemberList::clusterSetting).orElse("<the current members>")
                    + " and join=true on all members; they need no restart");
        }
        printer.index(change.index());
    }

    /** A script gets notes on standard error, so that its output stays one index per command. */
    private void note(String text) {
        printer.hint(text);
        printer.flush();
        if (!printer.isForPerson()) {
            errors.line(text);
        }
    }
}
