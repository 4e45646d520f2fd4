package io.quorumlog.client.cli;

import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.HelpText;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.cli.text.PayloadText;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import java.io.IOError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.jline.keymap.KeyMap;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.Widget;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.Signals;

/**
 * The prompt in a terminal. Ctrl-C ends the command that runs, or throws the line away; Ctrl-D on an empty line leaves.
 * The history is kept in {@code $XDG_STATE_HOME/quorumlog/history} (by default below {@code ~/.local/state}) if that
 * can be written, and nowhere otherwise. A line that may hold a password is no part of it.
 *
 * <p>Ctrl-C is a signal only while a command runs; the line editor gets it as a key. As a signal it would kill the
 * {@code stty} that switches the terminal, or reach Java between two handlers and end the client.
 */
final class Prompt {
    private static final String PROMPT = "quorumlog> ";
    private static final int MOST_KEPT = 8 * 1024;
    private static final String BRACKETED_PASTE = "\u001b[?2004h";
    private static final int SWITCH_ATTEMPTS = 5;
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");
    /** Commands of Redis that carry a password. */
    private static final Pattern SECRET = Pattern.compile("(?im)^\\s*(auth|hello)\\b");

    private static final Logger JLINE_LOG = Logger.getLogger("org.jline"); // held, or it would forget its level

    private final Session session;
    private final CommandRunner runner;
    private final Options options;
    private final Output output;
    private Attributes atStart;
    private final Object interruption = new Object();
    private Thread running; // the thread that runs a command now, or null; guarded by interruption
    private int longestTyped; // characters of a line, since the editor was made
    private boolean isPastedBehind; // whether something was pasted into a line that had begun
    private boolean stopped; // whether Ctrl-C ended that command; guarded by interruption

    Prompt(Session session, Options options, Output output) {
        this.session = session;
        this.runner = new CommandRunner(session);
        this.options = options;
        this.output = output;
    }

    /** @return whether the prompt itself worked; a failed command has been shown, and is no failure of the whole. */
    boolean run() {
        JLINE_LOG.setLevel(Level.OFF); // it would write into the person's lines
        try (Terminal terminal = terminal()) {
            atStart = terminal.getAttributes();
            Signals.register("INT", this::stopCommand);
            setCtrlCIsSignal(terminal, false);
            LineReader reader = reader(terminal);
            output.line("quorumlog client, servers " + options.servers() + ". 'help' shows commands, Ctrl-D exits.");
            output.flush();
            while (runLine(terminal, reader)) {
                if (longestTyped > MOST_KEPT) { // The editor would copy so much for each key from now on.
                    reader = reader(terminal);
                    longestTyped = 0;
                }
            }
            return true;
        } catch (IOException e) {
            throw new Output.ClosedException(e);
        }
    }

    private static Terminal terminal() throws IOException {
        // The exec provider needs no native library, which JLine would unpack into the temporary directory. The
        // terminal is not asked what it can do: text that was typed ahead would be taken for its answer.
        System.setProperty(TerminalBuilder.PROP_PROBE_TIMEOUT, "0");
        // The key Ctrl-C is not taken for a signal as well: that would interrupt whatever the editor does.
        System.setProperty(TerminalBuilder.PROP_SOFTWARE_SIGNALS, "false");
        Terminal terminal = TerminalBuilder.builder()
                .system(true)
                .provider("exec")
                .nativeSignals(false)
                .dumb(true)
                .graphemeCluster(false)
                .encoding(StandardCharsets.UTF_8)
                .build();
        if (terminal.getSize().getColumns() <= 0) { // it doesn't know: as on a serial line
            terminal.setSize(Size.of(80, 24));
        }
        return terminal;
    }

    private LineReader reader(Terminal terminal) {
        LineReaderBuilder builder = LineReaderBuilder.builder()
                .terminal(terminal)
                .appName("quorumlog")
                .history(new DefaultHistory() {
                    @Override
                    public void add(Instant time, String line) {
                        if (!SECRET.matcher(line).find()) {
                            super.add(time, line);
                        }
                    }
                })
                .completer((reader, line, candidates) -> {
                    if (line.wordIndex() == 0) {
                        HelpText.names().forEach(command -> candidates.add(new Candidate(command)));
                    }
                })
                .variable(LineReader.LINE_OFFSET, 1)
                .variable(
                        LineReader.SECONDARY_PROMPT_PATTERN,
                        "%P line %N> ") // a pasted text shows how many lines it has
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.CASE_INSENSITIVE, true);
        Path history = historyFile();
        if (history != null) {
            builder.variable(LineReader.HISTORY_FILE, history);
        }
        LineReader reader = builder.build();
        // At Ctrl-C, JLine itself leaves the editor and comes back, and loses what is typed in between.
        Widget abandonLine = () -> {
            reader.callWidget(LineReader.SEND_BREAK);
            return true;
        };
        reader.getKeyMaps().get(LineReader.MAIN).bind(abandonLine, KeyMap.ctrl('C'));
        Widget paste = reader.getWidgets().get(LineReader.BEGIN_PASTE);
        reader.getWidgets().put(LineReader.BEGIN_PASTE, () -> {
            String before = reader.getBuffer().upToCursor();
            isPastedBehind |= !before.isEmpty() && !before.endsWith("\n");
            return paste.apply();
        });
        return reader;
    }

    /**
     * Sets the terminal to what it was at the start, except for Ctrl-C. Tries again if a Ctrl-C has killed the program
     * that sets it.
     */
    private void setCtrlCIsSignal(Terminal terminal, boolean isSignal) {
        Attributes attributes = new Attributes(atStart);
        attributes.setLocalFlag(Attributes.LocalFlag.ISIG, isSignal);
        if (!terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
            // What is typed or pasted while a command runs waits for the editor. The system's own line editing would
            // cut it into lines, and a long one off. It stays off between the editor and the command, too.
            attributes.setLocalFlag(Attributes.LocalFlag.ICANON, false);
            attributes.setLocalFlag(Attributes.LocalFlag.ECHO, false);
            attributes.setInputFlag(Attributes.InputFlag.ICRNL, false);
            attributes.setControlChar(Attributes.ControlChar.VMIN, 1);
            attributes.setControlChar(Attributes.ControlChar.VTIME, 0);
            if (isSignal) {
                output.text(BRACKETED_PASTE).flush();
            }
        }
        for (int attempt = 1; ; attempt++) {
            try {
                terminal.setAttributes(attributes);
                return;
            } catch (IOError e) {
                Thread.interrupted();
                if (attempt == SWITCH_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private void stopCommand() {
        synchronized (interruption) {
            if (running != null) {
                stopped = true;
                running.interrupt();
            }
        }
    }

    private static Path historyFile() {
        try {
            String state = System.getenv("XDG_STATE_HOME");
            String home = System.getenv("HOME");
            if ((state == null || state.isEmpty()) && (home == null || home.isEmpty())) {
                return null;
            }
            Path directory = state == null || state.isEmpty() ? Path.of(home, ".local", "state") : Path.of(state);
            Path file = directory.resolve("quorumlog").resolve("history");
            Files.createDirectories(file.getParent());
            if (!Files.exists(file)) {
                Files.createFile(file, PosixFilePermissions.asFileAttribute(OWNER_ONLY)); // it holds payloads
            }
            return Files.isWritable(file) ? file : null;
        } catch (IOException | RuntimeException e) {
            return null;
        }
    }

    /** Reads a line, or several that were pasted, and runs the commands in it. False at the end. */
    private boolean runLine(Terminal terminal, LineReader reader) {
        String typed;
        isPastedBehind = false;
        try {
            typed = reader.readLine(PROMPT);
        } catch (EndOfFileException e) {
            return false;
        }
        longestTyped = Math.max(longestTyped, typed.length());
        session.confirmBy(question -> confirm(question, reader));
        for (String command : commands(typed, !isPastedBehind)) {
            List<byte[]> words = Filter.words(command.getBytes(StandardCharsets.UTF_8), session.isEscaped());
            if (words.isEmpty()) {
                continue;
            }
            String word = Words.command(words);
            if (word.equals("quit") || word.equals("exit")) {
                return false;
            }
            if (carryOut(terminal, words)) {
                break;
            }
        }
        return true;
    }

    /**
     * Splits several lines into as many commands if each line begins with a command's word. Otherwise they are one
     * command, and its payload has several lines. A line end behind the last one comes with what is pasted, and is no
     * part of the payload.
     *
     * @param mayBeSeveral false if text was pasted behind what had been typed: it belongs to that command.
     */
    static List<String> commands(String typed, boolean mayBeSeveral) {
        List<String> lines = typed.lines().filter(line -> !line.isBlank()).toList();
        boolean areCommands = mayBeSeveral
                && lines.stream()
                        .map(line -> line.strip().split("[ \t]", 2)[0].toLowerCase(Locale.ROOT))
                        .allMatch(HelpText.names()::contains);
        return areCommands ? lines : List.of(typed.endsWith("\n") ? typed.substring(0, typed.length() - 1) : typed);
    }

    private static boolean confirm(final String question, final LineReader reader) {
        reader.setVariable(LineReader.DISABLE_HISTORY, true);
        try {
            return Confirmation.isYes(reader.readLine(question.replace("%", "%%") + " [y/N] "));
        } catch (EndOfFileException | UserInterruptException e) {
            return false;
        } finally {
            reader.setVariable(LineReader.DISABLE_HISTORY, false);
        }
    }

    /** @return whether Ctrl-C ended it */
    private boolean carryOut(Terminal terminal, List<byte[]> words) {
        RuntimeException failure = null;
        boolean wasStopped;
        setCtrlCIsSignal(terminal, true);
        beginCommand();
        try {
            runner.run(words, new ReplyPrinter(output, true, options.format()), () -> false);
        } catch (QuorumLogException | CommandFailure e) {
            failure = e;
        } finally {
            wasStopped = endCommand();
            setCtrlCIsSignal(terminal, false);
        }
        if (failure != null) {
            output.line((wasStopped ? "stopped: " : "error: ")
                    + PayloadText.withoutLayoutControls(CommandFailure.inWords(failure, words)));
        }
        output.flush();
        return wasStopped;
    }

    private void beginCommand() {
        synchronized (interruption) {
            stopped = false;
            running = Thread.currentThread();
        }
    }

    /**
     * After this, Ctrl-C does not interrupt this thread any more, and an interrupt that is still pending is cleared.
     * True if a Ctrl-C ended the command.
     */
    private boolean endCommand() {
        synchronized (interruption) {
            running = null;
            Thread.interrupted();
            return stopped;
        }
    }
}
