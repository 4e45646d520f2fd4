package io.quorumlog.client.cli;

import io.quorumlog.client.AccessException;
import io.quorumlog.client.Entry;
import io.quorumlog.client.Leader;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.UncertainException;
import io.quorumlog.codec.command.Command;
import io.quorumlog.codec.command.CommandFlag;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.codec.text.Spelling;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Carries out one command and prints its result; the same for arguments, lines and the prompt. */
final class CommandRunner {
    /** Commands for completion and suggestions. */
    static final List<String> COMMANDS = Arrays.stream(Command.values())
            .filter(command -> command.is(CommandFlag.IN_CLI))
            .map(Command::lowerCaseName)
            .toList();

    /** How many entries a read asks for if it does not say. */
    static final int DEFAULT_COUNT = 100;

    private static final int NOT_A_NUMBER = -1;
    private static final int MAX_MEMBER_ID = 65535;
    private static final int MOST_REPEATS = 5;

    private static final String SKIP_TRIMMED = "--skip-trimmed";

    private final QuorumLogClient client;
    private final ErrorLines errors;
    private final boolean retryUncertain;
    private final boolean escaped;

    /** @param errors for what is to be told while a command goes on. */
    CommandRunner(QuorumLogClient client, Options options, ErrorLines errors) {
        this.client = client;
        this.errors = errors;
        this.retryUncertain = options.retryUncertain();
        this.escaped = options.escaped();
    }

    /** Whether payloads to be appended are written as entries are printed. */
    boolean isEscaped() {
        return escaped;
    }

    /** Options that may stand behind a command. */
    static List<String> options(String command) {
        return switch (command) {
            case "read" -> List.of("--raw", "--json");
            case "tail" -> List.of("--state", SKIP_TRIMMED, "--raw", "--json");
            case "status", "members" -> List.of("--json");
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
        int count = words.size();
        switch (command(words)) {
            case "append" -> {
                checkCount(words, count == 2);
                printer.index(append(payload(words.get(1))));
            }
            case "appendif" -> {
                checkCount(words, count == 3);
                printer.index(client.appendIf(checkedNumber("last", words.get(1)), payload(words.get(2))));
            }
            case "read" -> read(withoutFormat(words, 2), printer.as(format(words, 2)));
            case "tail" -> tail(withoutFormat(words, 1), printer.as(format(words, 1)), stop);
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
                checkCount(words, count == 1);
                printer.index(client.last());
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
            case "help" -> {
                String one = count == 2 ? HelpText.of(text(words.get(1))) : null;
                printer.line(one == null ? HelpText.COMMANDS + "\n" + HelpText.RULES : one.stripTrailing());
            }
            case "auth" ->
                throw new CommandFailure("nothing was sent: to authenticate, run " + Options.COMMAND
                        + " --user NAME, which prompts for the password");
            case WebCommand.NAME ->
                throw new CommandFailure("start the console from the shell: " + Options.COMMAND + " web");
            default -> other(words, printer);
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
                return client.append(payload);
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
        long count = DEFAULT_COUNT;
        long blockMs = 0;
        long from = words.size() < 2 ? NOT_A_NUMBER : number(words.get(1));
        boolean understood = from >= 0 && words.size() % 2 == 0;
        for (int i = 2; understood && i < words.size(); i += 2) {
            String option = new String(words.get(i), StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
            long value = number(words.get(i + 1));
            if (option.equals("count")) {
                count = value;
            } else if (option.equals("block")) {
                blockMs = value == 0 ? Long.MAX_VALUE : value;
            }
            understood = value >= 0 && (option.equals("count") || option.equals("block"));
        }
        if (understood) {
            read(from, count, blockMs, printer);
        } else {
            other(words, printer); // the node says what is wrong with it
        }
    }

    /**
     * A node answers with at most 4 MiB. It is asked again until all wanted entries have come, or there are no more.
     */
    private void read(long from, long count, long blockMs, ReplyPrinter printer) {
        long next = from;
        long left = count;
        long waitMs = blockMs;
        do {
            List<Entry> entries = client.read(next, (int) Math.min(left, Integer.MAX_VALUE), waitMs);
            if (entries.isEmpty()) {
                break;
            }
            entries.forEach(printer::entry);
            left -= entries.size();
            next = entries.get(entries.size() - 1).index() + 1;
            waitMs = 0;
        } while (left > 0);
        if (left == count) {
            printer.noEntries();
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
        checkCount(words, rest.size() == 1 || rest.isEmpty() && state != null);
        long from = rest.isEmpty() ? 0 : checkedNumber("from", rest.get(0));
        new TailCommand(client, printer, state, skips ? errors : null).run(from, stop);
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

    private static void checkCount(List<byte[]> words, boolean holds) {
        if (!holds) {
            throw new CommandFailure("wrong number of arguments for '" + command(words) + "'; try help");
        }
    }

    private static long checkedNumber(String name, byte[] word) {
        long number = number(word);
        if (number < 0) {
            String seen = new String(PayloadText.escaped(word), StandardCharsets.UTF_8);
            throw new CommandFailure(name + " '" + seen + "': plain decimal digits expected");
        }
        return number;
    }

    /** Plain decimal digits as a node takes them, or {@link #NOT_A_NUMBER}. */
    private static long number(byte[] word) {
        String digits = new String(word, StandardCharsets.ISO_8859_1);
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
