package io.quorumlog.client.cli;

import io.quorumlog.backup.FileErrors;
import io.quorumlog.backup.ProgressLine;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.cli.admin.DataCommands;
import io.quorumlog.client.cli.admin.UserCommand;
import io.quorumlog.client.cli.admin.WebCommand;
import io.quorumlog.client.cli.election.ElectedProgram;
import io.quorumlog.client.cli.outbox.OutboxCommand;
import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.stream.JsonMessages;
import io.quorumlog.client.cli.stream.ValueArguments;
import io.quorumlog.client.cli.text.ArgumentBytes;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.HelpText;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.internal.AccessOptions;
import io.quorumlog.client.internal.PasswordPrompt;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.tls.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The text client: options, then one command, a filter or a prompt. Exit status 0, 1 if a command failed, 2 for usage.
 */
public final class ClientMain {
    private static final int FAILED = 1;

    private final InputStream in;
    private final OutputStream out;
    private final ErrorLines errors;
    private final boolean isTerminal;
    private final Map<String, String> environment;
    private final UnaryOperator<String> askPassword;

    /**
     * @param isTerminal whether a person sits at both ends.
     * @param askPassword as in {@link AccessOptions#of}.
     */
    ClientMain(
            InputStream in,
            OutputStream out,
            OutputStream err,
            boolean isTerminal,
            Map<String, String> environment,
            UnaryOperator<String> askPassword) {
        this.in = in;
        this.out = out;
        this.errors = new ErrorLines(err);
        this.isTerminal = isTerminal;
        this.environment = environment;
        this.askPassword = askPassword;
    }

    public static void main(String[] args) {
        // Names are asked for anew at each attempt to connect: neither failures nor addresses are remembered.
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        Security.setProperty("networkaddress.cache.ttl", "0");
        // The library's warnings, in the form of this program's messages.
        System.setProperty("java.util.logging.SimpleFormatter.format", "client: %5$s%n");
        ClientMain main = new ClientMain(
                new FileInputStream(FileDescriptor.in),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                ProgressLine.isTerminal(0) && ProgressLine.isTerminal(1),
                System.getenv(),
                PasswordPrompt::ask);
        System.exit(main.run(args));
    }

    /** @return the exit status. */
    int run(String[] args) {
        Output output = new Output(out);
        try {
            Options options = Options.parse(args, environment, Completion::script);
            List<byte[]> words = joined(withoutOptions(ArgumentBytes.ofLast(options.wordCount(), args)));
            if (!words.isEmpty() && Words.command(words).equals(UserCommand.NAME)) {
                throw new Options.Ends(UserCommand.run(Words.texts(words.subList(1, words.size())), errors), 0);
            }
            WebCommand web = isWeb(words) ? WebCommand.parse(Arguments.parse(words), environment) : null;
            if (options.writer() != null && (!words.isEmpty() || isTerminal)) {
                throw Options.wrong("--writer needs commands from a file or a pipe on standard input");
            }
            AccessOptions access = access(options);
            try (QuorumLogClient client = client(options, access)) {
                if (web != null) {
                    web.run(
                            client,
                            servers -> client(String.join(",", servers), options, access),
                            access.access(),
                            options,
                            output);
                    return 0;
                }
                final int status = run(client, options, access, words, output);
                output.flush();
                return status;
            }
        } catch (Options.Ends e) {
            return end(e, output);
        } catch (CommandFailure e) {
            errors.line(e.getMessage());
            return CommandFailure.status(e);
        } catch (Output.ClosedException e) {
            return unwritten(e);
        }
    }

    private int run(QuorumLogClient client, Options options, AccessOptions access, List<byte[]> words, Output output)
            throws Options.Ends {
        Session session = new Session(client, options, errors);
        if (isTerminal) {
            session.confirmBy(Confirmation.atTerminal(in, output));
        }
        if (words.isEmpty() && isTerminal) {
            return new Prompt(session, options, output).run() ? 0 : FAILED;
        }
        final boolean hasHeaders = isTerminal && CliCommands.printsTable(Words.command(words));
        ReplyPrinter printer = new ReplyPrinter(output, hasHeaders, options.format());
        if (words.isEmpty()) {
            return new Filter(client, session, !options.retryUncertain(), printer, errors).run(in);
        }
        if (Words.command(words).equals("multi")) {
            errors.line("multi needs several lines: pass multi, the appends and exec on standard input");
            return FAILED;
        }
        try {
            JsonMessages messages = JsonMessages.of(words, options, client, output);
            if (messages != null) {
                messages.run(in, errors);
            } else if (Words.command(words).equals(OutboxCommand.NAME)) {
                final QuorumLogClient.Builder cluster = builder(options.servers(), options, access);
                return new OutboxCommand(cluster, options, environment, output, errors, session.confirmation())
                        .run(words);
            } else if (ElectedProgram.isCommand(words)) {
                return ElectedProgram.run(client, words, errors);
            } else if (DataCommands.NAMES.contains(Words.command(words))) {
                new DataCommands(client, options, access.access(), environment, output, errors, session.confirmation())
                        .run(words);
            } else {
                new CommandRunner(session).run(words, printer, () -> false);
            }
            return 0;
        } catch (IOException e) {
            output.flush();
            errors.line(FileErrors.describe(e));
            return FAILED;
        } catch (QuorumLogException | StreamException | CommandFailure e) {
            output.flush();
            errors.line(CommandFailure.inWords(e, words));
            return CommandFailure.status(e);
        }
    }

    private static boolean isWeb(List<byte[]> words) {
        return !words.isEmpty() && Words.command(words).equals(WebCommand.NAME);
    }

    private AccessOptions access(Options options) throws Options.Ends {
        try {
            return AccessOptions.of(options.access(), environment, askPassword);
        } catch (IllegalArgumentException e) {
            throw Options.wrong(e.getMessage());
        }
    }

    private static QuorumLogClient client(Options options, AccessOptions access) throws Options.Ends {
        try {
            return client(options.servers(), options, access);
        } catch (IllegalArgumentException e) {
            throw Options.wrong(e.getMessage());
        }
    }

    private static QuorumLogClient client(String servers, Options options, AccessOptions access) {
        final QuorumLogClient.Builder builder = builder(servers, options, access);
        return options.timeout() == null
                ? builder.idleTimeout(QuorumLogClient.DEFAULT_TIMEOUT).build()
                : builder.timeout(options.timeout()).build();
    }

    private static QuorumLogClient.Builder builder(String servers, Options options, AccessOptions access) {
        QuorumLogClient.Builder builder = QuorumLogClient.builder().servers(servers);
        if (options.writer() != null) {
            builder.writer(options.writer());
        }
        if (access.user() != null) {
            builder.user(access.user(), access.password());
        } else if (access.password() != null) {
            builder.password(access.password());
        }
        TlsFiles files = access.tlsFiles();
        if (files != null) {
            builder.tlsCa(files.ca()).tlsCertificate(files.cert(), files.key());
        }
        return builder.tls(access.tls());
    }

    private int end(Options.Ends end, Output output) {
        if (end.status() != 0) {
            errors.line(end.getMessage());
            return end.status();
        }
        try {
            output.text(end.getMessage());
            if (!end.getMessage().endsWith("\n")) {
                output.endLine();
            }
            output.flush();
            return 0;
        } catch (Output.ClosedException e) {
            return unwritten(e);
        }
    }

    /** The reader of the output may have stopped early, as in {@code | head}. That needs no message. */
    private int unwritten(Output.ClosedException e) {
        if (!e.isReaderGone()) {
            errors.line("can't write the output: " + e.getMessage());
        }
        return FAILED;
    }

    /**
     * Takes care of options behind a command. Only {@code --help}, {@code -h} and {@code --version} are options there,
     * and only if nothing else follows the command: all else may be a payload. {@code --} in front of such a word makes
     * it a payload, too.
     *
     * @throws Options.Ends if there is such an option
     */
    private static List<byte[]> withoutOptions(List<byte[]> words) throws Options.Ends {
        String last = words.isEmpty() ? "" : new String(words.get(words.size() - 1), StandardCharsets.UTF_8);
        boolean isVersion = last.equals("--version");
        String command = words.size() < 2 ? "" : Words.command(words);
        boolean isText = command.equals("ping") || command.equals("echo");
        if (isText || command.isEmpty() || (!isVersion && !last.equals("--help") && !last.equals("-h"))) {
            return words;
        }
        final String help = HelpText.of(Words.texts(words.subList(0, words.size() - 1)));
        if (help != null) {
            throw new Options.Ends(isVersion ? Options.version() : help, 0);
        }
        boolean isQuoted = words.size() == 3
                && command.equals("append")
                && new String(words.get(1), StandardCharsets.UTF_8).equals("--");
        return isQuoted ? List.of(words.get(0), words.get(2)) : words;
    }

    /** The words of a one-shot command; a payload of several is joined by single blanks, as the shell has cut it. */
    private static List<byte[]> joined(List<byte[]> words) {
        int marker = ValueArguments.restMarker(words);
        if (marker >= 0) {
            return joined(words, marker, marker + 1);
        }
        int rest = words.isEmpty() ? Integer.MAX_VALUE : CliCommands.restOfLine(Words.command(words));
        return words.size() <= rest + 1L ? words : joined(words, rest, rest);
    }

    /** The first {@code kept} words, and then those from {@code rest} on as one. */
    private static List<byte[]> joined(List<byte[]> words, int kept, int rest) {
        ByteArrayOutputStream payload = new ByteArrayOutputStream();
        for (int i = rest; i < words.size(); i++) {
            if (i > rest) {
                payload.write(' ');
            }
            payload.writeBytes(words.get(i));
        }
        List<byte[]> joined = new ArrayList<>(words.subList(0, kept));
        joined.add(payload.toByteArray());
        return joined;
    }
}
