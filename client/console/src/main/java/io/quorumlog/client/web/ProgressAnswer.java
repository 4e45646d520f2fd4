package io.quorumlog.client.web;

import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.json.JsonText;
import io.quorumlog.client.streams.StreamException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Answers a long request with lines of JSON. The page stops the work by closing the connection. */
@NullMarked
final class ProgressAnswer {
    private static final long REPORT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final OutputStream out;
    private long reportedNs = System.nanoTime();
    private boolean isOpen = true;

    private ProgressAnswer(final OutputStream out) {
        this.out = out;
    }

    /** The work returns the last line. */
    static void serve(final Request request, final Outage outage, final Function<ProgressAnswer, JsonText.Fields> work)
            throws IOException {
        try (OutputStream out = request.begin("application/x-ndjson")) {
            final ProgressAnswer answer = new ProgressAnswer(out);
            try {
                final JsonText.Fields last = work.apply(answer);
                answer.line(json -> {
                    last.write(json);
                    json.writeBooleanField("isDone", true);
                });
            } catch (QuorumLogException | StreamException e) {
                answer.line(json -> json.writeStringField("problem", outage.explain(e)));
            }
        }
    }

    /** Sends the progress from time to time, and returns whether the page still listens. */
    boolean report(final JsonText.Fields progress) {
        if (System.nanoTime() - reportedNs >= REPORT_NS) {
            line(progress);
            reportedNs = System.nanoTime();
        }
        return isOpen;
    }

    void line(final JsonText.Fields fields) {
        try {
            out.write(JsonText.object(fields));
            out.write('\n');
            out.flush();
        } catch (IOException e) {
            isOpen = false;
        }
    }
}
