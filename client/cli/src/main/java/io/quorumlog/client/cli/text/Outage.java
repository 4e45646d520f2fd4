package io.quorumlog.client.cli.text;

import io.quorumlog.client.HistoryChangedException;
import io.quorumlog.client.UnavailableException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Lets a command that follows the log outlast an outage of any length. */
@NullMarked
public final class Outage {
    private Outage() {}

    /** Repeats a read until a node answers. Each attempt takes the client's timeout. Gives up once it is told to stop. */
    public static <T> T outlast(Supplier<T> read, BooleanSupplier stop) {
        while (true) {
            try {
                return read.get();
            } catch (UnavailableException e) {
                if (e instanceof HistoryChangedException
                        || Thread.currentThread().isInterrupted()
                        || stop.getAsBoolean()) {
                    throw e;
                }
                OutputWatch.check();
            }
        }
    }
}
