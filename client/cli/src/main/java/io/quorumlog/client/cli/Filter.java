package io.quorumlog.client.cli;

import io.quorumlog.client.HistoryChangedException;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.UncertainException;
import io.quorumlog.client.cli.log.ImportPosition;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.stream.StreamWrites;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.LineInput;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.codec.server.Request;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;

/**
 * Carries out each line of the input as a command. Results come in the lines' order.
 *
 * <p>A thread of its own reads the lines, and hands appends to the client at once, so that many are in flight. The
 * caller's thread takes their results, and runs all other commands. Each of these begins when everything before it is
 * done, and nothing behind it begins before it is done. The client's room for appends and the queue bound what is read
 * ahead. (The roles are this way round so that the program can end while a read of the input never returns.)
 *
 * <p>Consecutive short xadd lines are read ahead too, and the caller's thread sends those that are waiting together.
 */
final class Filter {
    /**
     * Appends in flight: enough to keep a cluster busy whatever its latency, and few enough for a slow cluster to
     * answer each of them in time.
     */
    private static final int MOST_AHEAD = 2048;

    /** The most xadd lines that are sent together, and that a failover can therefore leave uncertain. */
    private static final int MOST_MESSAGES = 256;

    /** Longer xadd lines run one at a time, which bounds the memory of those that are read ahead. */
    private static final int SHORT_LINE_BYTES = 8 * 1024;

    private final QuorumLogClient client;
    private final Session session;
    private final CommandRunner runner;
    private final boolean pipelined;
    private final ReplyPrinter printer;
    private final ErrorLines errors;
    private final BlockingQueue<Step> steps = new ArrayBlockingQueue<>(MOST_AHEAD);
    private volatile boolean ended;
    private int failureStatus = 1;

    /** What a line asked for. */
    private static final class Step {
        final long lineNumber;
        final List<byte[]> words; // null for an append under way, and at the end
        final CompletableFuture<Long> append;
        final CompletableFuture<Void> done = new CompletableFuture<>();
        final String trouble;
        volatile boolean tailMustEnd;
        boolean isMessage; // an xadd that is sent with its neighbors; its words are unescaped
        Reply reply; // to a message, once it was sent

        Step(long lineNumber, List<byte[]> words, CompletableFuture<Long> append, String trouble) {
            this.lineNumber = lineNumber;
            this.words = words;
            this.append = append;
            this.trouble = trouble;
        }

        boolean isEnd() {
            return words == null && append == null && trouble == null;
        }
    }

    /** @param pipelined whether appends go out before those before them are done. */
    Filter(QuorumLogClient client, Session session, boolean pipelined, ReplyPrinter printer, ErrorLines errors) {
        this.client = client;
        this.session = session;
        this.runner = new CommandRunner(session);
        this.pipelined = pipelined;
        this.printer = printer;
        this.errors = errors;
    }

    /** Returns the exit status. */
    int run(final InputStream in) {
        return runAll(in) ? 0 : failureStatus;
    }

    private boolean runAll(InputStream in) {
        LineInput lines = new LineInput(in);
        long skipped = session.isNamedWriter() ? resume(lines) : 0;
        if (skipped < 0) {
            return false;
        }
        Thread reader = new Thread(() -> readLines(lines, skipped), "quorumlog-input");
        reader.setDaemon(true);
        reader.start();
        boolean all = true;
        try {
            while (true) {
                Step step = steps.poll();
                if (step == null) {
                    printer.flush();
                    step = steps.take();
                }
                if (step.isEnd()) {
                    printer.flush();
                    if (session.isInBatch()) {
                        errors.line("the input ended without exec, so the batch was not appended");
                        return false;
                    }
                    return all;
                }
                all &= carryOut(step);
                if (ended) {
                    return false;
                }
                step.done.complete(null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            ended = true;
        }
    }

    /** Skips the lines that an earlier run has finished. Returns their number, or -1 after an error. */
    private long resume(LineInput lines) {
        try {
            ImportPosition position = new ImportPosition(client, session.writerName());
            long skipped = 0;
            byte[] lastPayload = null;
            for (byte[] line; skipped < position.lines() && (line = lines.next()) != null; skipped++) {
                List<byte[]> words = wordsOf(line);
                if (words.size() > 1 && Words.command(words).startsWith("append")) {
                    lastPayload = words.get(words.size() - 1);
                }
            }
            position.check(skipped, lastPayload == null ? null : session.payload(lastPayload));
            if (skipped > 0) {
                errors.line("resuming after line " + skipped);
            }
            return skipped;
        } catch (QuorumLogException | CommandFailure | StreamException e) {
            errors.line(CommandFailure.inWords(e));
        } catch (IOException e) {
            errors.line("can't read the input: " + e.getMessage());
        }
        return -1;
    }

    /** An import could never get past a line that fails, so a blank payload is an entry there too. */
    private List<byte[]> wordsOf(byte[] line) {
        List<byte[]> words = words(line, session.isEscaped());
        return session.isEscaped() || session.isNamedWriter() ? withBlankPayload(words, line) : words;
    }

    private boolean carryOut(Step step) throws InterruptedException {
        try {
            if (step.trouble != null) {
                session.abortBatch();
                throw new CommandFailure(step.trouble);
            }
            if (step.append != null) {
                printer.index(index(step.append));
            } else if (step.isMessage) {
                printer.reply(StreamWrites.checked(step.words, replyTo(step)));
            } else {
                session.atLine(step.lineNumber);
                runner.run(step.words, printer, () -> step.tailMustEnd);
            }
            return true;
        } catch (QuorumLogException | CommandFailure e) {
            printer.flush();
            // A named writer stops here, because a later line would make the next run skip this one.
            // After a change of history, later lines would only repeat the error.
            boolean isFinal = e instanceof HistoryChangedException || e.getCause() instanceof HistoryChangedException;
            // After a refused select, later lines would change a database for which they were not meant.
            boolean isSelect = step.words != null && Words.command(step.words).equals("select");
            ended = session.isNamedWriter() || isFinal || isSelect;
            String reason = ended && !isFinal && e instanceof UncertainException
                    ? e.getMessage() + "; run the same command again to resume"
                    : step.words == null ? CommandFailure.inWords(e) : CommandFailure.inWords(e, step.words);
            failureStatus = Math.max(failureStatus, CommandFailure.status(e));
            errors.line("line " + step.lineNumber + ": " + reason);
            return false;
        }
    }

    private Reply replyTo(Step message) {
        if (message.reply == null) {
            printer.flush();
            List<Step> batch = Stream.concat(Stream.of(message), steps.stream().takeWhile(step -> step.isMessage))
                    .limit(MOST_MESSAGES)
                    .toList();
            List<Reply> replies = StreamWrites.send(
                    client, batch.stream().map(step -> step.words).toList());
            for (int i = 0; i < replies.size(); i++) {
                batch.get(i).reply = replies.get(i);
            }
        }
        return message.reply;
    }

    private long index(CompletableFuture<Long> append) throws InterruptedException {
        if (!append.isDone()) {
            printer.flush();
        }
        try {
            return append.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof QuorumLogException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    // The reader's thread.

    private void readLines(LineInput lines, long skipped) {
        long lineNumber = skipped;
        Step last = null;
        try {
            for (byte[] line = lines.next(); line != null && !ended; line = lines.next()) {
                lineNumber++;
                List<byte[]> words = wordsOf(line);
                if (words.isEmpty() && line != LineInput.TOO_LONG) {
                    continue;
                }
                if (last == null || !last.isMessage || !isMessage(line, words)) {
                    finish(last);
                }
                if (!words.isEmpty() && isQuit(words)) {
                    last = null;
                    break;
                }
                last = step(lineNumber, line, words);
                steps.put(last);
                if (last.trouble != null && session.isNamedWriter()) {
                    return; // No later line may be appended.
                }
            }
            finish(last);
            steps.put(new Step(lineNumber, null, null, null));
        } catch (IOException e) {
            end(new Step(lineNumber, null, null, "can't read the input: " + e.getMessage()));
        } catch (OutOfMemoryError e) {
            end(new Step(lineNumber, null, null, "not enough memory for this line"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void end(Step trouble) {
        try {
            steps.put(trouble);
            steps.put(new Step(trouble.lineNumber, null, null, null));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until a command is done that is no append. A tail ends at the next line. */
    private static void finish(Step step) {
        if (step != null && step.words != null) {
            step.tailMustEnd = true;
            step.done.join();
        }
    }

    private Step step(long lineNumber, byte[] line, List<byte[]> words) {
        if (line == LineInput.TOO_LONG) {
            return new Step(lineNumber, null, null, "longer than " + LineInput.MAX_LINE_BYTES + " bytes");
        }
        if (pipelined
                && !session.isInBatch()
                && words.size() == 2
                && Words.command(words).equals("append")) {
            try {
                byte[] payload = session.payload(words.get(1));
                CompletableFuture<Long> append =
                        session.isNamedWriter() ? client.appendAsync(lineNumber, payload) : client.appendAsync(payload);
                return new Step(lineNumber, null, append, null);
            } catch (CommandFailure e) {
                return new Step(lineNumber, null, null, e.getMessage());
            } catch (QuorumLogException e) {
                return new Step(lineNumber, null, CompletableFuture.failedFuture(e), null);
            }
        }
        if (isMessage(line, words)) {
            try {
                MisplacedOptions.check(words);
                runner.slips.checkFields(words);
                Step step = new Step(lineNumber, session.unescaped(words), null, null);
                step.isMessage = true;
                return step;
            } catch (CommandFailure e) {
                // It fails again when its turn comes, and later lines wait for that.
            }
        }
        return new Step(lineNumber, words, null, null);
    }

    private boolean isMessage(byte[] line, List<byte[]> words) {
        return pipelined
                && !session.isNamedWriter()
                && !session.isInBatch()
                && line.length <= SHORT_LINE_BYTES
                && !words.isEmpty()
                && Words.command(words).equals(StreamWrites.XADD);
    }

    private static boolean isQuit(List<byte[]> words) {
        String command = Words.command(words);
        return words.size() == 1 && (command.equals("quit") || command.equals("exit"));
    }

    /** An entry may be empty or hold nothing but blanks. Where payloads are written as they are printed, that one is meant. */
    private static List<byte[]> withBlankPayload(List<byte[]> words, byte[] line) {
        if (words.size() != 1 || !Words.command(words).equals("append")) {
            return words;
        }
        int end = 0;
        while (end < line.length && (line[end] == ' ' || line[end] == '\t')) {
            end++;
        }
        end += words.get(0).length;
        return end == line.length ? words : List.of(words.get(0), Arrays.copyOfRange(line, end + 1, line.length));
    }

    static List<byte[]> words(byte[] line, boolean isEscaped) {
        Request request = Request.ofLine(line);
        List<byte[]> words = new ArrayList<>(request.argumentCount());
        for (int i = 0; i < request.argumentCount(); i++) {
            words.add(request.argumentBytes(i));
        }
        boolean isForStreams =
                !words.isEmpty() && (request.isAsInRedis() || CliCommands.isQuotedAsStreams(Words.command(words)));
        return isForStreams ? StreamWrites.words(line, isEscaped) : words;
    }
}
