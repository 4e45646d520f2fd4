package io.quorumlog.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** The last argument of {@code mustFollow} is the writer's last number, which OUTCOME or another connection has raised. */
class WriterOrderTest {
    private static final long WRITER = 42;

    private final WriterOrder order = new WriterOrder();

    @Test
    void repeatAfterAGapIsAcceptedOnceTheEarlierNumberIsSettled() {
        refuse(5, 7, 9);
        assertEquals(5, order.mustFollow(WRITER, 7, 4));

        assertEquals(0, order.mustFollow(WRITER, 7, 5));
        assertEquals(0, order.mustFollow(WRITER, 9, 7));
    }

    @Test
    void repeatDoesNotOvertakeARefusedNumberThatIsNotSettled() {
        refuse(5, 6, 7);

        assertEquals(6, order.mustFollow(WRITER, 7, 5));
        assertEquals(0, order.mustFollow(WRITER, 6, 5));
    }

    @Test
    void restOfThePipelineDoesNotOvertakeANumberAfterAGap() {
        refuse(5, 7);

        assertEquals(6, order.mustFollow(WRITER, 9, 5));
    }

    @Test
    void restOfARepeatedPipelineDoesNotOvertakeANumberThatWasRefusedAgain() {
        refuse(5, 7, 9, 7);

        assertEquals(6, order.mustFollow(WRITER, 9, 5));
    }

    private void refuse(final long... numbers) {
        for (final long seq : numbers) {
            order.onRefused(WRITER, seq);
        }
    }
}
