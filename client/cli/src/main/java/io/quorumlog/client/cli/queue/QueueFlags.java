package io.quorumlog.client.cli.queue;

import static io.quorumlog.client.cli.text.ReplyPrinter.escaped;

import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.session.Session;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.text.TimeText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Translates the flags of {@code queue create} into XQUEUE SET. It checks the range of each value; the node checks their combination. */
final class QueueFlags {
    static final String TRIM_ACKED = "--trim-acked";

    private static final String SCHEDULED = "--scheduled";
    private static final String TRACKED = "--tracked";
    private static final String ON_DEAD = "--on-dead";
    private static final String TIMEOUT = "--timeout";
    private static final String BACKOFF = "--backoff";
    private static final String RATE = "--rate";
    private static final String ATTEMPTS = "--attempts";
    private static final String MAX_IN_FLIGHT = "--max-in-flight";
    private static final String STRICT_ORDER = "--strict-order";
    private static final String ORDER_BY = "--order-by";
    private static final String DELAY_STREAM = "--delay-stream";
    private static final String KEEP_ENDED = "--keep-ended";
    private static final String KEEP_DEAD = "--keep-dead";
    private static final String KEEP_RESULTS = "--keep-results";

    private static final int MAX_NUMBER = Integer.MAX_VALUE;
    private static final int MAX_ORDERED_IN_FLIGHT = 100_000;
    private static final long MAX_DURATION_DAYS = 36_500;
    private static final Duration MIN_RATE_SPAN = Duration.ofMillis(100);
    private static final Duration MAX_RATE_SPAN = Duration.ofDays(31);

    private final Arguments options;
    private final List<Object> words;

    private QueueFlags(final byte[] stream, final Arguments options) {
        this.options = options;
        words = new ArrayList<>(List.of("XQUEUE", "SET", stream));
    }

    /** The request has only the options that the user has named, so that the queue keeps its others. */
    static byte[][] request(final Session session, final byte[] stream, final Arguments options) {
        return new QueueFlags(stream, options).translate(session);
    }

    private byte[][] translate(final Session session) {
        final boolean isOrdered =
                options.value(ORDER_BY).filter(word -> !isOff(word)).isPresent();
        final int mostInFlight = isOrdered ? MAX_ORDERED_IN_FLIGHT : MAX_NUMBER;
        add(QueueCommand.GROUP, "GROUP", session::payload);
        add(TIMEOUT, "REDELIVER", word -> durationMs(TIMEOUT, word));
        add(BACKOFF, "BACKOFF", word -> durationMs(BACKOFF, word));
        add(ATTEMPTS, "MAXDELIVER", word -> number(ATTEMPTS, word, 1, MAX_NUMBER));
        add(MAX_IN_FLIGHT, "MAXPENDING", word -> isOff(word) ? "OFF" : number(MAX_IN_FLIGHT, word, 1, mostInFlight));
        add(STRICT_ORDER, "UNORDERED", QueueFlags::unordered);
        add(ORDER_BY, "ORDERBY", session::payload);
        options.value(RATE).map(QueueFlags::rate).ifPresent(words::addAll);
        add(KEEP_ENDED, "TRIMACKED", word -> number(KEEP_ENDED, word, 0, MAX_NUMBER));
        add(KEEP_DEAD, "KEEPLAST", word -> isOff(word) ? "OFF" : number(KEEP_DEAD, word, 0, MAX_NUMBER));
        add(KEEP_RESULTS, "JOBS-MAXAGE", word -> durationMs(KEEP_RESULTS, word));
        add(DELAY_STREAM, "DELAYSTREAM", session::payload);

        addIf(options.has(TRIM_ACKED) && !options.has(KEEP_ENDED), "TRIMACKED", "ON");
        addIf(options.has(SCHEDULED), "SCHEDULED", "1");
        addIf(options.has(TRACKED), "TRACKED", "1");
        addIf(options.has(ON_DEAD), "ONDEAD", "$");
        return StreamReplies.words(words.toArray());
    }

    private void add(final String flag, final String option, final Function<byte[], Object> translation) {
        options.value(flag).ifPresent(word -> words.addAll(List.of(option, translation.apply(word))));
    }

    private void addIf(final boolean isNamed, final String option, final String value) {
        if (isNamed) {
            words.addAll(List.of(option, value));
        }
    }

    private static boolean isOff(final byte[] word) {
        return Words.text(word).equalsIgnoreCase("off");
    }

    private static String unordered(final byte[] strictOrder) {
        if (!isOff(strictOrder) && !Words.text(strictOrder).equalsIgnoreCase("on")) {
            throw wrong(STRICT_ORDER, "on or off", strictOrder);
        }
        return isOff(strictOrder) ? "1" : "OFF";
    }

    private static long number(final String flag, final byte[] word, final int least, final int most) {
        final long number = Words.number(Words.text(word));
        if (number < least || number > most) {
            final String range = "a number from " + least + " to " + most;
            throw wrong(flag, flag.equals(KEEP_DEAD) || flag.equals(MAX_IN_FLIGHT) ? "off, or " + range : range, word);
        }
        return number;
    }

    /** A unit is required, because a bare 30 could be meant as seconds. */
    private static long durationMs(final String flag, final byte[] word) {
        final Duration duration = TimeText.duration(Words.text(word));
        if (duration == null || duration.toDays() >= MAX_DURATION_DAYS || duration.toMillis() < 1) {
            throw wrong(flag, "a duration with a unit, such as 30s or 5m", word);
        }
        return duration.toMillis();
    }

    private static List<Object> rate(final byte[] word) {
        if (isOff(word)) {
            return List.of("RATE", "OFF");
        }
        final String[] parts = Words.text(word).replaceFirst("/(?=[a-z])", "/1").split("/", -1);
        final long jobs = Words.number(parts[0]);
        final Duration span = parts.length == 2 ? TimeText.duration(parts[1]) : null;
        if (jobs < 1
                || jobs > MAX_NUMBER
                || span == null
                || span.compareTo(MIN_RATE_SPAN) < 0
                || span.compareTo(MAX_RATE_SPAN) > 0) {
            throw wrong(RATE, "off, or a number of jobs and a span from 100ms to 31d, such as 10/1s", word);
        }
        return List.of("RATE", jobs, "RATE-MS", span.toMillis());
    }

    private static CommandFailure wrong(final String flag, final String expected, final byte[] word) {
        return new CommandFailure(
                "nothing was sent: " + flag + " needs " + expected + ", not '" + escaped(word) + "'", Options.WRONG);
    }
}
