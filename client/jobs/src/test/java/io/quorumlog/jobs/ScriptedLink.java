package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.connection.Moment;
import io.quorumlog.jobs.internal.values.Replies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Records requests as text, and answers them from a script, or else as a node with empty queues would. A transaction is one request. */
public final class ScriptedLink extends Link {
    public static final Reply LOST_REPLY = new Reply.Failure("UNCERTAIN no reply");

    private record Answer(Pattern request, Object reply, boolean isOnce) {}

    public final AtomicInteger pipelines = new AtomicInteger();
    public volatile Consumer<List<String>> onPipeline = requests -> {};
    public volatile LongSupplier clock = System::nanoTime;

    /** It stands still unless a test moves it, so that a busy machine lets no delivery expire. */
    volatile Moment moment = new Moment(0, 0);

    private final Deque<Answer> script = new ConcurrentLinkedDeque<>();
    private final List<String> requests = new ArrayList<>();
    private final List<String> consumers = new ArrayList<>();
    private long answers;

    public ScriptedLink() {
        this(Duration.ofSeconds(20));
    }

    public ScriptedLink(final Duration timeout) {
        super(QuorumLogClient.builder().servers("127.0.0.1:1"), timeout);
        always("XINFO GROUPS", List.of(List.of("name", "workers")));
        always("XINFO CONFIG", List.of("idmp-duration", 100, "idmp-maxsize", 2));
        always("XINFO CONFIG mail:scheduled", List.of("idmp-duration", 100, "idmp-maxsize", 2, "replaceby", "job-key"));
        policy(List.of());
        always("XADD", "1-0");
        always("MULTI", List.of("1-0", "2-0"));
        always("XQUEUE (DECLARE|UPDATE)", queueReply(List.of()));
        always("MULTI XQUEUE", List.of(queueReply(List.of())));
        always("XACK|XNACK|XGROUP", 1);
        always("XPENDING", List.of());
        always("XCLAIM", List.of("1-0", "2-0"));
        always("XREADGROUP", (Supplier<Object>) () -> {
            pause();
            return List.of();
        });
    }

    public Jobs newClient() {
        return new Jobs(this);
    }

    /** Answers the requests that start with a regular expression. The reply may be a supplier. Later answers take precedence. */
    public void always(final String start, final Object reply) {
        script.push(new Answer(Pattern.compile(start), reply, false));
    }

    public void once(final String start, final Object reply) {
        script.push(new Answer(Pattern.compile(start), reply, true));
    }

    public void policy(final List<Object> settings) {
        always("XQUEUE OPEN (?!.* ONDEAD)", queueReply(settings));
    }

    /** Returns a reply of XQUEUE. Each difference has four words. */
    public static List<Object> queueReply(final List<Object> settings, final String... differences) {
        final List<Object> policy = new ArrayList<>(List.of("redeliver", 150, "maxdeliver", 5));
        policy.addAll(settings);
        final List<List<String>> rows =
                Stream.of(differences).map(row -> List.of(row.split(" ", -1))).toList();
        return List.of("differences", rows, "group", "workers", "policy", policy);
    }

    public static List<Object> delivery(final String queue, final String id) {
        return delivery(queue, id, "ada");
    }

    public static List<Object> delivery(final String queue, final String id, final String value) {
        return List.of(List.of(queue, List.of(List.of(id, List.of("to", value)))));
    }

    public void deliver(final String id) {
        once("XREADGROUP .*BLOCK", delivery("mail", id));
    }

    /** Lets time pass at once for the time limits. */
    void skip(final Duration time) {
        final LongSupplier before = clock;
        clock = () -> before.getAsLong() + time.toNanos();
    }

    /** Consumer names appear as c1, c2 and so on. */
    synchronized List<String> fullRequests(final String start) {
        final Pattern pattern = Pattern.compile(start);
        return requests.stream()
                .filter(request -> pattern.matcher(request).lookingAt())
                .toList();
    }

    /** Leaves out the stack and the limit of a failure, because stacks change with the code. */
    public List<String> requests(final String start) {
        final Pattern pattern = Pattern.compile(start);
        return fullRequests("").stream()
                .map(request -> request.replaceFirst("(?s) STACK .* ATTEMPTS \\d+", ""))
                .filter(request -> pattern.matcher(request).lookingAt())
                .toList();
    }

    public String await(final String start) {
        until(() -> !requests(start).isEmpty());
        return requests(start).get(0);
    }

    public void awaitMore(final String start, final int count) {
        final int goal = requests(start).size() + count;
        until(() -> requests(start).size() >= goal);
    }

    public static void until(final BooleanSupplier condition) {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(Link.since(startNs).toSeconds() < 20, "the condition has not come true");
            pause();
        }
    }

    private static void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }

    @Override
    public List<Reply> pipeline(final List<List<Object>> commands) {
        pipelines.incrementAndGet();
        onPipeline.accept(commands.stream().map(this::text).toList());
        return commands.stream().map(command -> encode(answer(text(command)))).toList();
    }

    @Override
    public List<Reply> transaction(final List<List<Object>> commands) {
        final List<String> texts = commands.stream().map(this::text).toList();
        return Replies.list(encode(answer("MULTI " + String.join("; ", texts))));
    }

    private synchronized String text(final List<Object> command) {
        if (command.get(0).equals("XREADGROUP")
                && !consumers.contains(command.get(3).toString())) {
            consumers.add(command.get(3).toString());
        }
        final Stream<String> words = command.stream()
                .map(word -> word instanceof byte[] bytes ? new String(bytes, UTF_8) : word.toString())
                .map(word -> consumers.contains(word) ? "c" + (consumers.indexOf(word) + 1) : word);
        return String.join(" ", words.toList());
    }

    private synchronized Object answer(final String request) {
        requests.add(request);
        final Answer answer = script.stream()
                .filter(each -> each.request().matcher(request).lookingAt())
                .findFirst()
                .orElseThrow(() -> new AssertionError("unexpected request " + request));
        if (answer.isOnce()) {
            script.remove(answer);
        }
        if (!LOST_REPLY.equals(answer.reply())) {
            answers++;
        }
        return answer.reply();
    }

    @Override
    public synchronized long answers() {
        return answers;
    }

    @Override
    public long nowNs() {
        return clock.getAsLong();
    }

    @Override
    public Moment now() {
        return moment;
    }

    private static Reply encode(final Object value) {
        if (value instanceof Supplier<?> supplier) {
            return encode(supplier.get());
        }
        if (value instanceof List<?> list) {
            return new Reply.Array(list.stream().map(ScriptedLink::encode).toList());
        }
        if (value instanceof Number number) {
            return new Reply.Number(number.longValue());
        }
        return value instanceof String text ? new Reply.Bulk(text.getBytes(UTF_8)) : (Reply) value;
    }
}
