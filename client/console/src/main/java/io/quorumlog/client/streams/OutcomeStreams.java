package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Recognizes the streams that hold the outcomes of tracked jobs. */
public final class OutcomeStreams {
    /** XQUEUE appends this to a queue's name. */
    private static final String SUFFIX = ":outcomes";

    private OutcomeStreams() {}

    /** Looks through all streams. It includes those with the usual name whose queue was deleted, or has lost JOBS. */
    public static List<byte[]> notEmpty(final QuorumLogClient client) {
        final Set<byte[]> found = new TreeSet<>(Arrays::compareUnsigned);
        StreamNames.forEachPage(client, new byte[] {'*'}, names -> {
            for (final Reply reply : Pipelines.ask(client, names, name -> words("XINFO", "CONFIG", name))) {
                final StreamSettings.Jobs jobs = StreamSettings.of(reply).jobs();
                if (jobs != null && number(client.command(words("XLEN", jobs.outcomes()))) > 0) {
                    found.add(jobs.outcomes());
                }
            }
            names.stream()
                    .filter(name -> hasSuffix(name) && endsInOutcome(client, name))
                    .forEach(found::add);
        });
        return List.copyOf(found);
    }

    /** The queue of an outcome stream with the usual name; null for any other stream. */
    public static byte @Nullable [] queueOf(final QuorumLogClient client, final byte[] stream) {
        if (!hasSuffix(stream)) {
            return null;
        }
        final byte[] queue = Arrays.copyOf(stream, stream.length - SUFFIX.length());
        final StreamSettings.Jobs jobs = StreamSettings.of(client, queue).jobs();
        return jobs != null && Arrays.equals(jobs.outcomes(), stream) ? queue : null;
    }

    private static boolean endsInOutcome(final QuorumLogClient client, final byte[] stream) {
        final Reply last = client.command(words("XREVRANGE", stream, "+", "-", "COUNT", 1));
        return StreamReplies.messages(last).stream().anyMatch(message -> isOutcome(message.fields()));
    }

    private static boolean isOutcome(final List<byte[]> fields) {
        return JobName.of(fields) != null
                && fields.size() > JobName.WORDS
                && Arrays.equals(fields.get(JobName.WORDS), StreamNames.word("job-state"));
    }

    private static boolean hasSuffix(final byte[] stream) {
        return new String(stream, ISO_8859_1).endsWith(SUFFIX);
    }
}
