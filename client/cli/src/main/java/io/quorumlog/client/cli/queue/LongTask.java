package io.quorumlog.client.cli.queue;

import io.quorumlog.client.cli.text.ErrorLines;
import io.quorumlog.client.cli.text.OutputWatch;
import io.quorumlog.client.cli.text.ReplyPrinter;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Reports the progress of a long command, and lets it finish its step and its report after Ctrl-C. */
final class LongTask implements AutoCloseable {
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long EXIT_PATIENCE_SECONDS = 5;

    private final ErrorLines errors;
    private final ReplyPrinter printer;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread onExit = new Thread(this::stopAndWait);
    private volatile boolean isStopped;
    private long reportedNs = System.nanoTime();

    LongTask(final ErrorLines errors, final ReplyPrinter printer) {
        this.errors = errors;
        this.printer = printer;
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    boolean mayContinue(final Supplier<String> progress) {
        if (System.nanoTime() - reportedNs >= REPORT_NS) {
            reportedNs = System.nanoTime();
            printer.flush();
            OutputWatch.check();
            errors.line(progress.get());
        }
        return !isStopped && !Thread.currentThread().isInterrupted();
    }

    private void stopAndWait() {
        isStopped = true;
        try {
            if (!closed.await(EXIT_PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                errors.line("stopped in the middle of a step, so the result is incomplete");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException e) {
            // The process is ending already.
        }
    }
}
