package io.quorumlog.client.cli.session;

import static io.quorumlog.client.cli.text.Words.command;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Confirmation;
import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.PayloadText;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** What the commands of one run of the client share: its connection, its options and its open batch. */
@NullMarked
public final class Session {
    private static final int MOST_REPEATS = 5;

    private final QuorumLogClient client;
    private final ErrorLines errors;
    private final Options options;

    /** A named writer's sequence number. */
    private long lineNumber;

    private BooleanSupplier stop = () -> false;
    private Confirmation confirmation = Confirmation.NOBODY;
    private volatile @Nullable Transaction transaction;

    /** @param errors takes the messages that a command prints while it continues */
    public Session(QuorumLogClient client, Options options, ErrorLines errors) {
        this.client = client;
        this.options = options;
        this.errors = errors;
    }

    public QuorumLogClient client() {
        return client;
    }

    public ErrorLines errors() {
        return errors;
    }

    /** Whether a write that has ended uncertain after this many repeats is to be sent again. */
    public boolean mayRepeat(int repeats) {
        return options.retryUncertain()
                && repeats < MOST_REPEATS
                && !Thread.currentThread().isInterrupted();
    }

    /** Whether appends take their line numbers as sequence numbers. */
    public boolean isNamedWriter() {
        return options.writer() != null;
    }

    public String writerName() {
        return options.writer();
    }

    /** The next command is from this line of the input. */
    public void atLine(long number) {
        lineNumber = number;
    }

    public long lineNumber() {
        return lineNumber;
    }

    /** Whether a running tail is to end with what is committed now. */
    public BooleanSupplier stop() {
        return stop;
    }

    public void setStop(BooleanSupplier condition) {
        stop = condition;
    }

    /** Null outside multi. */
    public @Nullable Transaction transaction() {
        return transaction;
    }

    public void setTransaction(@Nullable Transaction open) {
        transaction = open;
    }

    /** Whether multi has begun a batch, which takes all appends. */
    public boolean isInBatch() {
        return transaction != null;
    }

    /** A line has failed, so an open batch is incomplete and must not be appended. */
    public void abortBatch() {
        Transaction open = transaction;
        if (open != null) {
            open.abort();
        }
    }

    /** Whether payloads to be appended are written as entries are printed. */
    public boolean isEscaped() {
        return options.escaped();
    }

    /** The bytes to append for a payload as it was typed. */
    public byte[] payload(byte[] typed) {
        return isEscaped() ? PayloadText.unescaped(typed) : typed;
    }

    /** The words of a stream command, in which any argument may be binary. */
    public List<byte[]> unescaped(List<byte[]> words) {
        return words.stream().map(this::payload).toList();
    }

    public void refuseForWriter(List<byte[]> words) {
        if (isNamedWriter()) {
            throw new CommandFailure(
                    command(words) + " can't be used with --writer, because a resumed run could repeat it");
        }
    }

    public Confirmation confirmation() {
        return confirmation;
    }

    public void confirmBy(final Confirmation person) {
        confirmation = person;
    }
}
