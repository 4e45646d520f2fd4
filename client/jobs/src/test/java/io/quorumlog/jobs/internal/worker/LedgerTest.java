package io.quorumlog.jobs.internal.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.internal.connection.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LedgerTest {
    @Test
    void jobsStartLaterIfNoThreadCanBeCreated() {
        final AtomicBoolean hasThreads = new AtomicBoolean();
        final List<String> started = new ArrayList<>();
        final Ledger ledger = new Ledger(
                2,
                held -> {
                    if (!hasThreads.get()) {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                    started.add(held.id.id());
                    return Job.of(Map.of());
                },
                System::nanoTime,
                () -> new Moment(0, 0),
                new Semaphore(1));
        final String consumer = ledger.beginRead();
        try {
            ledger.onDelivered(Stream.of("1-0", "2-0")
                    .map(id -> new HeldJob(new HeldJob.Id("mail", id), Map.of(), consumer))
                    .toList());
        } catch (OutOfMemoryError e) {
            // The worker's threads go on after this, too.
        }
        hasThreads.set(true);
        ledger.renewals().forEach(renewal -> ledger.onRenewal(renewal, true));
        assertEquals(List.of("1-0", "2-0"), started);
    }
}
