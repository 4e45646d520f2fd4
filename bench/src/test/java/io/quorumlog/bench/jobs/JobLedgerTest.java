package io.quorumlog.bench.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class JobLedgerTest {
    private final JobLedger ledger = new JobLedger();

    @Test
    void duplicateDoesNotHideALostJob() {
        final byte[] job = ledger.newJob(7);
        ledger.newJob(8);
        assertEquals(7, ledger.onReceived(job));
        ledger.onReceived(job);

        assertEquals(
                "1 of 2 jobs reached no worker",
                assertThrows(IOException.class, () -> ledger.check(true)).getMessage());
    }

    @Test
    void duplicateFailsUnlessItIsAllowed() throws IOException {
        final byte[] job = ledger.newJob(0);
        ledger.onReceived(job);
        ledger.check(false);
        ledger.onReceived(job);

        ledger.check(true);
        assertThrows(IOException.class, () -> ledger.check(false));
    }
}
