package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
final class ReplyErrorTest {
    private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

    @Test
    void causeOfAnAbortedTransactionChoosesTheException() {
        assertEquals(AccessException.class, exceptionOf(ABORTED + "NOPERM no right"));
        assertEquals(TooBigException.class, exceptionOf(ABORTED + "TOOBIG a message"));
        assertEquals(ServerErrorException.class, exceptionOf(ABORTED + "OOM the disk is full"));
        assertEquals(UnavailableException.class, exceptionOf(ABORTED + "OOM too many long replies; try again"));
        assertEquals(UnavailableException.class, exceptionOf("NOLEADER no majority"));
    }

    @Test
    void streamNameInAnErrorIsNoErrorCode() {
        assertEquals(ServerErrorException.class, exceptionOf(ABORTED + "CONFLICT there is no message 1-0 in 'NOPERM'"));
    }

    @Test
    void missingMessageIsMatchedByStreamAndId() {
        final ReplyError error = new ReplyError(ABORTED + "CONFLICT there is no message 1-0 in 'ab'");

        assertTrue(error.lacksMessage("ab", new StreamId(1, 0)));
        assertFalse(error.lacksMessage("a", new StreamId(1, 0)));
        assertFalse(error.lacksMessage("ab", new StreamId(2, 0)));
    }

    private static Class<?> exceptionOf(final String text) {
        return new ReplyError(text).toException().getClass();
    }
}
