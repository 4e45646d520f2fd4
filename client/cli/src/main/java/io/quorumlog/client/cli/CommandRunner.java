package io.quorumlog.client.cli;

import io.quorumlog.client.AccessException;
import io.quorumlog.client.Leader;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UncertainException;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.client.streams.StreamReader;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.codec.text.Spelling;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Carries out one command and prints its result; the same for arguments, lines and the prompt. */
final class CommandRunner {
    /** Commands for completion and suggestions. */
    static final List<String> COMMANDS = Stream.concat(
                    Arrays.stream(Command.values())
                            .filter(command -> command.is(CommandFlag.IN_CLI))
                            .map(Command::lowerCaseName),
                    Stream.of(
                            "multi",
                            "exec",
                            "discard",
                            "streams",
                            "groups",
                            "consumers",
                            "pending",
                            "seek",
                            "requeue",
                            "xadd",
                            "xrange",
                            "xrevrange",
                            "xtail",
                            "backup",
                            "import",
                            "export"))
            .distinct()
            .toList();

    private static final Map<String, Command> OF_STREAMS = Arrays.stream(Command.values())
            .filter(command -> command.is(CommandFlag.AS_IN_REDIS))
            .collect(Collectors.toMap(Command::lowerCaseName, command -> command));

    static final int MAX_MEMBER_ID = 65535;

    private static final int NOT_A_NUMBER = -1;
    private static final int MOST_REPEATS = 5;

    private static final String SKIP_TRIMMED = "--skip-trimmed";

    private final QuorumLogClient client;
    private final ErrorLines errors;
    private final boolean retryUncertain;
    private final boolean escaped;
    private final boolean isNamedWriter;
    private final String writerName;
    private long lineNumber; // a named writer's sequence number
    private volatile Transaction transaction; // null outside multi

    /** @param errors for what is to be told while a command goes on. */
    CommandRunner(QuorumLogClient client, Options options, ErrorLines errors) {
        this.client = client;
        this.errors = errors;
        this.retryUncertain = options.retryUncertain();
        this.escaped = options.escaped();
        this.isNamedWriter = options.writer() != null;
        this.writerName = options.writer();
    }

    /** Whether appends take their line numbers as sequence numbers. */
    boolean isNamedWriter() {
        return isNamedWriter;
    }

    String writerName() {
        return writerName;
    }

    /** The next command is from this line of the input. */
    void atLine(long number) {
        lineNumber = number;
    }

    /** Whether multi has begun a batch, which takes all appends. */
    boolean isInBatch() {
        return transaction != null;
    }

    /** A line has failed, so an open batch is incomplete and must not be appended. */
    void abortBatch() {
        if (transaction != null) {
            transaction.abort();
        }
    }

    /** Whether payloads to be appended are written as entries are printed. */
    boolean isEscaped() {
        return escaped;
    }

    /** Options that may stand behind a command. */
    static List<String> options(String command) {
        return switch (command) {
            case "read" -> List.of(Start.SINCE, Start.LAST, "--raw", "--json");
            case "tail" -> List.of(Start.SINCE, Start.LAST, "--state", SKIP_TRIMMED, "--raw", "--json");
            case "xrange" -> List.of(Start.SINCE, Start.LAST, "--raw", "--json");
            case "xrevrange" -> List.of("--raw", "--json");
            case "xtail" -> List.of(Start.SINCE, Start.LAST, SKIP_TRIMMED, "--raw", "--json");
            case "status", "members", "streams", "groups", "consumers", "pending", "xpending" -> List.of("--json");
            case "backup" -> List.of("--full", "--stale", "--verify");
            case "import", "export" ->
                List.of("--state", "--match", "--prefix", "--finish", "--trust-source", "--skip-existing");
            case "add", "remove", "replace" -> List.of(MembershipCommand.NO_WAIT);
            default -> List.of();
        };
    }

    /**
     * Runs a command.
     *
     * @param words at least one; the first is the command, in any case.
     * @param stop asked while a tail runs: whether it shall end with what is committed now.
     * @throws io.quorumlog.client.QuorumLogException if it failed.
     * @throws Output.ClosedException if its result could not be written.
     */
    void run(List<byte[]> words, ReplyPrinter printer, BooleanSupplier stop) {
        try {
            if (transaction == null) {
                runAlone(words, printer, stop);
            } else {
                runInBatch(words, printer);
            }
        } catch (CommandFailure e) {
            abortBatch();
            throw e;
        } catch (StreamException e) {
            throw new CommandFailure(e.getMessage());
        }
    }

    private void runInBatch(List<byte[]> words, ReplyPrinter printer) {
        Transaction open = transaction;
        switch (command(words)) {
            case "append" -> {
                checkCount(words, words.size() == 2);
                open.add(null, payload(words.get(1)));
                printer.hint("queued");
            }
            case "appendif" -> {
                checkCount(words, words.size() == 3);
                open.add(checkedNumber("last", words.get(1)), payload(words.get(2)));
                printer.hint("queued");
            }
            case "exec" -> {
                checkCount(words, words.size() == 1);
                transaction = null;
                open.exec(client, isNamedWriter ? lineNumber : 0, printer);
            }
            case "discard" -> {
                transaction = null;
                printer.hint("discarded");
            }
            default -> {
                if (!OF_STREAMS.containsKey(command(words))) {
                    throw new CommandFailure(
                            "only append, appendif, stream commands, exec and discard are allowed after multi");
                }
                refuseForWriter(words);
                open.add(unescaped(words));
                printer.hint("queued");
            }
        }
    }

    private void runAlone(List<byte[]> words, ReplyPrinter printer, BooleanSupplier stop) {
        int count = words.size();
        switch (command(words)) {
            case "multi" -> {
                transaction = new Transaction(); // even if it is mistyped, so that its appends do not run one by one
                checkCount(words, count == 1);
                printer.hint("batch started: finish it with exec or discard");
            }
            case "exec", "discard" -> throw new CommandFailure(command(words) + " without multi");
            case "writers" -> {
                if (count == 1) {
                    writers(printer);
                } else {
                    other(words, printer);
                }
            }
            case "append" -> {
                checkCount(words, count == 2);
                printer.index(append(payload(words.get(1))));
            }
            case "appendif" -> {
                checkCount(words, count == 3);
                long last = checkedNumber("last", words.get(1));
                byte[] payload = payload(words.get(2));
                printer.index(
                        isNamedWriter ? client.appendIf(lineNumber, last, payload) : client.appendIf(last, payload));
            }
            case "read" -> read(withoutFormat(words, 2), printer.as(format(words, 2)));
            case "tail" -> tail(withoutFormat(words, 1), printer.as(format(words, 1)), stop);
            case "streams" -> {
                List<byte[]> rest = withoutFormat(words, 1);
                checkCount(words, rest.size() <= 2);
                new StreamCommands(client, printer.as(format(words, 1)))
                        .list(rest.size() == 2 ? payload(rest.get(1)) : new byte[] {'*'});
            }
            case "groups" -> {
                List<byte[]> rest = withoutFormat(words, 1);
                checkCount(words, rest.size() <= 2);
                StreamCommands streams = new StreamCommands(client, printer.as(format(words, 1)));
                if (rest.size() == 2) {
                    streams.groups(payload(rest.get(1)));
                } else {
                    streams.allGroups();
                }
            }
            case "consumers" -> {
                checkCount(words, withoutFormat(words, 3).size() == 3);
                new StreamCommands(client, printer.as(format(words, 3)))
                        .consumers(payload(words.get(1)), payload(words.get(2)));
            }
            case "pending", "seek" -> groupCommand(withoutFormat(words, 3), printer.as(format(words, 3)));
            case "requeue" -> groupCommand(withStreamFirst(withoutFormat(words, 3)), printer.as(format(words, 3)));
            case "xrange", "xrevrange", "xtail" ->
                readStream(withoutFormat(words, 2), printer.as(format(words, 2)), stop);
            case "status" -> {
                ReplyPrinter wanted = printer.as(format(words, 1));
                if (wanted.isJson()) {
                    checkCount(words, withoutFormat(words, 1).size() == 1);
                    wanted.status(client.status());
                } else {
                    other(words, printer);
                }
            }
            case "last" -> {
                checkCount(words, count == 1 || count == 2 && text(words.get(1)).equalsIgnoreCase("fresh"));
                printer.index(count == 1 ? client.last() : client.lastFresh());
            }
            case "leader" -> {
                checkCount(words, count == 1);
                Optional<Leader> leader = client.leader();
                printer.leader(leader.orElseThrow(() -> new CommandFailure("no leader is currently known")));
            }
            case "members" -> {
                checkCount(words, withoutFormat(words, 1).size() == 1);
                printer.as(format(words, 1)).members(client.members());
            }
            case "transfer" -> {
                checkCount(words, count == 2);
                long id = checkedNumber("id", words.get(1));
                if (id > MAX_MEMBER_ID) {
                    throw new CommandFailure("id " + id + ": must be from 1 to " + MAX_MEMBER_ID);
                }
                withoutEntry(() -> client.transfer((int) id));
                printer.line("OK");
            }
            case "add", "remove", "replace" ->
                new MembershipCommand(client, printer, errors).run(command(words), texts(words.subList(1, count)));
            case "trim" -> {
                checkCount(words, count == 2);
                long index = checkedNumber("index", words.get(1));
                withoutEntry(() -> printer.index(client.trim(index)));
            }
            case "level" -> {
                checkCount(words, count <= 2);
                if (count == 2) {
                    checkedNumber("level", words.get(1));
                }
                printer.level(sent(words));
            }
            case "compaction" -> {
                checkCount(words, count <= 2);
                printer.reply(sent(words));
            }
            case "help" -> {
                String one = count == 2 ? HelpText.of(text(words.get(1))) : null;
                printer.line(one == null ? HelpText.COMMANDS + "\n" + HelpText.RULES : one.stripTrailing());
            }
            case "auth" ->
                throw new CommandFailure("nothing was sent: to authenticate, run " + Options.COMMAND
                        + " --user NAME, which prompts for the password");
            case "backup", "import", "export" ->
                throw new CommandFailure("run it from the shell: " + Options.COMMAND + " " + command(words));
            case WebCommand.NAME ->
                throw new CommandFailure("start the console from the shell: " + Options.COMMAND + " web");
            default -> {
                Command known = OF_STREAMS.get(command(words));
                if (known == null) {
                    other(words, printer);
                } else {
                    streamCommand(known, words, printer);
                }
            }
        }
    }

    /** An option after the words that a command needs must not become a name. */
    private void streamCommand(Command known, List<byte[]> typed, ReplyPrinter printer) {
        boolean hasOption = false;
        for (int i = 1; i < typed.size() && known != Command.XADD; i++) {
            String word = text(typed.get(i));
            hasOption = known.takes(i) && Options.isOption(word);
            if (hasOption && (i < typed.size() - 1 || !options(command(typed)).contains(word))) {
                throw new CommandFailure("nothing was sent: put " + word + " before " + command(typed)
                        + "; if it is a name, use --escaped and write \\x2d" + word.substring(1));
            }
        }
        List<byte[]> words = unescaped(hasOption ? typed.subList(0, typed.size() - 1) : typed);
        Reply reply = known.is(CommandFlag.LEADER_ONLY)
                ? changeStream(words)
                : StreamReplies.checked(client.command(words.toArray(new byte[0][])));
        if (known == Command.XPENDING) {
            printer.as(hasOption ? Format.JSON : null).pending(reply);
        } else {
            printer.reply(reply);
        }
    }

    /** The words of a stream command, in which any argument may be binary. */
    List<byte[]> unescaped(List<byte[]> words) {
        return words.stream().map(this::payload).toList();
    }

    /** Lets the option of requeue stand before the stream too. */
    private static List<byte[]> withStreamFirst(List<byte[]> words) {
        List<byte[]> ordered = new ArrayList<>(words);
        if (words.size() > 2 && texts(words).get(1).equals(GroupCommands.ALL_GROUPS)) {
            Collections.swap(ordered, 1, 2);
        }
        return ordered;
    }

    private void groupCommand(List<byte[]> words, ReplyPrinter printer) {
        checkCount(words, words.size() >= 2);
        GroupCommands group = new GroupCommands(client, printer, payload(words.get(1)));
        List<String> rest = texts(words.subList(2, words.size()));
        if (command(words).equals("pending")) {
            long count = StreamCommands.takeCount(rest);
            checkCount(words, rest.size() == 1);
            group.pending(payload(words.get(2)), count);
            return;
        }
        refuseForWriter(words);
        if (command(words).equals("seek")) {
            checkCount(words, rest.size() == 2);
            group.seek(payload(words.get(2)), rest.get(1));
        } else {
            group.requeue(rest, errors);
        }
    }

    private void refuseForWriter(List<byte[]> words) {
        if (isNamedWriter) {
            throw new CommandFailure(
                    command(words) + " can't be used with --writer, because a resumed run could repeat it");
        }
    }

    private Reply changeStream(List<byte[]> words) {
        refuseForWriter(words);
        boolean retries = retryUncertain && command(words).equals(StreamWrites.XADD);
        for (int repeats = 0; ; repeats++) {
            Reply reply = StreamWrites.sendOne(client, words);
            if (!retries
                    || !StreamWrites.isUncertain(reply)
                    || repeats == MOST_REPEATS
                    || Thread.currentThread().isInterrupted()) {
                return StreamWrites.checked(words, reply);
            }
        }
    }

    private void readStream(List<byte[]> words, ReplyPrinter printer, BooleanSupplier stop) {
        checkCount(words, words.size() >= 2);
        byte[] name = payload(words.get(1));
        List<String> arguments = texts(words.subList(2, words.size()));
        if (command(words).equals("xtail")) {
            boolean skips = arguments.remove(SKIP_TRIMMED);
            new StreamTail(new StreamReader(client, name), printer, skips ? errors : null).run(arguments, stop);
        } else {
            new StreamCommands(client, printer)
                    .range(name, arguments, command(words).equals("xrevrange"));
        }
    }

    static String command(List<byte[]> words) {
        return new String(words.get(0), StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
    }

    /** What went wrong, in words for a person; one line. */
    static String inWords(RuntimeException e) {
        if (e instanceof UncertainException) {
            return e.getMessage() + "; the entry may or may not be in the log: check before you retry";
        }
        return e.getMessage() + (e instanceof AccessException ? advice(e.getMessage()) : "");
    }

    private static String advice(String refusal) {
        if (refusal.contains("NOAUTH")) {
            return " Authenticate with --user NAME or --tls-cert FILE";
        }
        return refusal.contains("TLS only") ? "; connect with --tls-ca FILE" : "";
    }

    /** The bytes to append for a payload as it was typed. */
    byte[] payload(byte[] typed) {
        return escaped ? PayloadText.unescaped(typed) : typed;
    }

    private long append(byte[] payload) {
        for (int repeats = 0; ; repeats++) {
            try {
                return isNamedWriter ? client.append(lineNumber, payload) : client.append(payload);
            } catch (UncertainException e) {
                if (!retryUncertain
                        || repeats == MOST_REPEATS
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    /** Runs a command that may end uncertain, and appends nothing. */
    private static void withoutEntry(Runnable command) {
        try {
            command.run();
        } catch (UncertainException e) {
            throw new CommandFailure(e.getMessage()); // inWords would speak of an entry
        }
    }

    private void read(List<byte[]> words, ReplyPrinter printer) {
        List<String> arguments = texts(words.subList(1, words.size()));
        boolean isAll = arguments.removeIf(GlobalOrder.ALL::equalsIgnoreCase);
        ReadCommand read = ReadCommand.parse(arguments);
        if (read == null) {
            other(words, printer); // the node says what is wrong with it
        } else if (isAll) {
            new GlobalOrder(client, printer, read.start()).read(read.count(), read.blockMs(), read.isFresh());
        } else {
            read.run(client, printer);
        }
    }

    private void tail(List<byte[]> words, ReplyPrinter printer, BooleanSupplier stop) {
        List<byte[]> rest = new ArrayList<>(words.subList(1, words.size()));
        boolean skips = rest.removeIf(word -> text(word).equals(SKIP_TRIMMED));
        TailState state = null;
        for (int i = 0; i + 1 < rest.size(); i++) {
            if (state == null && text(rest.get(i)).equals("--state")) {
                state = new TailState(rest.get(i + 1));
                rest.subList(i, i + 2).clear();
            }
        }
        if (!rest.isEmpty() && text(rest.get(rest.size() - 1)).startsWith("--state")) {
            throw new CommandFailure("--state needs a file name: tail --state FILE");
        }
        List<String> arguments = texts(rest);
        boolean isFresh = arguments.removeIf("fresh"::equalsIgnoreCase);
        boolean isAll = arguments.removeIf(GlobalOrder.ALL::equalsIgnoreCase);
        if (isAll && state != null) {
            throw new CommandFailure("--state can't be combined with all; resume at the last printed index plus 1");
        }
        Start start = Start.takeOption(arguments);
        if (start == null) {
            checkCount(words, arguments.size() == 1 || arguments.isEmpty() && state != null);
            start = arguments.isEmpty() ? Start.at(0) : Start.ofWord(arguments.get(0));
        } else if (!arguments.isEmpty()) {
            throw Start.onlyOne();
        }
        if (start == null) {
            throw notANumber("from", rest.get(0));
        }
        if (isAll) {
            new GlobalOrder(client, printer, start).tail(skips ? errors : null, stop);
            return;
        }
        if (isFresh) {
            client.lastFresh(); // A tail misses nothing, so only the failure without a leader is left to add.
        }
        new TailCommand(client, printer, state, skips ? errors : null).run(start, stop);
    }

    private void writers(ReplyPrinter printer) {
        List<Reply> all = new ArrayList<>();
        forEachWriter(client, writer -> all.add(new Reply.Array(writer)));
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

    /** Sends a command as it was typed. */
    private Reply sent(List<byte[]> words) {
        Reply reply = client.command(words.toArray(new byte[0][]));
        if (reply instanceof Reply.Failure failure) {
            boolean misspelt = failure.text().startsWith("ERR unknown command") && !COMMANDS.contains(command(words));
            String meant = misspelt ? Spelling.closest(command(words), COMMANDS) : null;
            throw new CommandFailure(failure.text() + (meant == null ? "" : "; did you mean '" + meant + "'?"));
        }
        return reply;
    }

    private void other(List<byte[]> words, ReplyPrinter printer) {
        Reply reply = sent(words);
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

    /** The format that the last word asks for, if at least {@code atLeast} others are in front of it; else null. */
    private static Format format(List<byte[]> words, int atLeast) {
        return words.size() > atLeast ? Format.ofOption(text(words.get(words.size() - 1))) : null;
    }

    private static List<byte[]> withoutFormat(List<byte[]> words, int atLeast) {
        return format(words, atLeast) == null ? words : words.subList(0, words.size() - 1);
    }

    private static String text(byte[] word) {
        return new String(word, StandardCharsets.UTF_8);
    }

    private static List<String> texts(List<byte[]> words) {
        return words.stream().map(CommandRunner::text).collect(Collectors.toCollection(ArrayList::new));
    }

    private static void checkCount(List<byte[]> words, boolean holds) {
        if (!holds) {
            throw new CommandFailure("wrong number of arguments for '" + command(words) + "'; try help");
        }
    }

    static long checkedNumber(String name, byte[] word) {
        long number = number(text(word));
        if (number < 0) {
            throw notANumber(name, word);
        }
        return number;
    }

    private static CommandFailure notANumber(String name, byte[] word) {
        String seen = new String(PayloadText.escaped(word), StandardCharsets.UTF_8);
        return new CommandFailure(name + " '" + seen + "': plain decimal digits expected");
    }

    /** Plain decimal digits as a node takes them, or {@link #NOT_A_NUMBER}. */
    static long number(String digits) {
        boolean plain = digits.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!plain || digits.isEmpty() || (digits.length() > 1 && digits.charAt(0) == '0')) {
            return NOT_A_NUMBER;
        }
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            return NOT_A_NUMBER;
        }
    }

    /** A command failed because of what was typed, or of what the node answered. The library does not throw this. */
    static final class CommandFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CommandFailure(String message) {
            super(message);
        }
    }
}
