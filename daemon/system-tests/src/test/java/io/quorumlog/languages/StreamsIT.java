package io.quorumlog.languages;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Producers and a blocked consumer use their libraries' stream methods through a failover and a restart of all members. */
@Tag("slow")
final class StreamsIT {
    private static final int MANY = 100;

    /** It never repeats a message, so one whose reply was lost may be missing. Every program prints stream, ID and number. */
    private static final String PRODUCER = """
            for number in range(10**9):
                try:
                    print("events", log.xadd("events", {"n": number}).decode(), number, flush=True)
                    time.sleep(0.005)
                except redis.RedisError:
                    time.sleep(0.05)
            """;

    /** It repeats a message until it is there. Only its own earlier attempt may cause a conflict. */
    private static final String CONDITIONAL_PRODUCER = """
            last = "0-0"
            for number in range(10**9):
                is_repeat = False
                while True:
                    try:
                        last = log.execute_command("XADD", "STREAM", "IFLAST", last, "*", "n", number).decode()
                        break
                    except redis.RedisError as error:
                        if str(error).startswith("CONFLICT"):
                            assert is_repeat, error
                            last = str(error).split()[-1]
                            break
                        is_repeat = True
                        time.sleep(0.05)
                print("STREAM", last, number, flush=True)
                time.sleep(0.005)
            """;

    private static final String CONSUMER = """
            for (let last = "0-0"; ; ) {
              const reply = await log.xread("BLOCK", 0, "STREAMS", "events", last).catch(() => setTimeout(50));
              for (const [id, [field, number]] of reply?.[0][1] ?? []) {
                console.log("events", id, number);
                last = id;
              }
            }
            """;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    void everyAcknowledgedMessageIsThereOnceAndInOrder() throws IOException {
        Stream.of(Library.REDIS_PY, Library.IOREDIS).forEach(Library::assume);
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        assertManualCreatesAQueue();
        try (RunningProgram consumer = start(Library.IOREDIS, CONSUMER);
                RunningProgram producer = start(Library.REDIS_PY, PRODUCER);
                RunningProgram first = start(Library.REDIS_PY, CONDITIONAL_PRODUCER.replace("STREAM", "account-1"));
                RunningProgram second = start(Library.REDIS_PY, CONDITIONAL_PRODUCER.replace("STREAM", "account-2"))) {
            final List<RunningProgram> programs = List.of(consumer, producer, first, second);
            awaitMore(programs);
            final int leader = cluster.awaitLeader();
            cluster.kill(leader);
            awaitMore(programs);
            cluster.start(leader);
            cluster.killAll();
            cluster.startAll();
            awaitMore(programs);

            Stream.of(producer, first, second).forEach(RunningProgram::close);
            final List<String> acknowledged = messages(producer.lines());
            final String last = acknowledged.get(acknowledged.size() - 1);
            final List<String> consumed = messages(consumer.awaitLines(last, lines -> lines.contains(last)));
            final List<Integer> numbers =
                    consumed.stream().map(StreamsIT::number).toList();
            assertEquals(numbers.stream().sorted().distinct().toList(), numbers);
            assertEquals(
                    acknowledged,
                    consumed.stream().filter(acknowledged::contains).toList());

            final List<String> all = globalOrder();
            checkStored("events", consumed, all);
            checkStored("account-1", messages(first.lines()), all);
            checkStored("account-2", messages(second.lines()), all);
        }
    }

    private void assertManualCreatesAQueue() throws IOException {
        final String page = Files.readString(Version.ROOT.resolve("docs/develop/languages.md"));
        final String example = page.substring(page.indexOf("## Create a queue")).split("```(python)?", -1)[1];
        final String check = "print(*log.execute_command('XINFO', 'CONFIG', 'refunds', 'workers')[-2:])";
        try (RunningProgram program = start(Library.REDIS_PY, example + check)) {
            assertEquals(List.of("b'orderby' b'account'"), program.awaitEnd());
        }
    }

    private RunningProgram start(final Library library, final String program) throws IOException {
        return library.start(
                Files.createTempDirectory(cluster.directory(), library.name()),
                LanguagesPage.connecting(library.program(cluster)) + program);
    }

    private static void awaitMore(final List<RunningProgram> programs) {
        final List<Integer> before =
                programs.stream().map(each -> messages(each.lines()).size()).toList();
        for (int i = 0; i < programs.size(); i++) {
            final int wanted = before.get(i) + MANY;
            programs.get(i)
                    .awaitLines(
                            MANY + " more messages", lines -> messages(lines).size() >= wanted);
        }
    }

    /** Without the errors that ioredis reports. */
    private static List<String> messages(final List<String> lines) {
        return lines.stream()
                .filter(line -> line.matches("\\S+ \\d+-\\d+ \\d+"))
                .toList();
    }

    private static int number(final String message) {
        return Integer.parseInt(message.substring(message.lastIndexOf(' ') + 1));
    }

    /** Only a prefix is compared, because a producer may have been stopped before it printed its last message. */
    private void checkStored(final String stream, final List<String> expected, final List<String> all) {
        for (int member = 1; member <= cluster.size(); member++) {
            final List<String> stored = ask(member, "XRANGE", stream, "-", "+", "COUNT", expected.size()).stream()
                    .map(message -> line(stream, message.get(0), message.get(1)))
                    .toList();
            assertEquals(expected, stored, "member " + member);
        }
        assertEquals(
                expected,
                all.stream()
                        .filter(line -> line.startsWith(stream))
                        .limit(expected.size())
                        .toList());
    }

    private List<String> globalOrder() {
        final List<String> all = new ArrayList<>();
        for (long next = 0; ; ) {
            final List<List<?>> entries = ask(1, "READ", next, "ALL", "FRESH");
            if (entries.isEmpty()) {
                return all;
            }
            entries.forEach(entry -> all.add(line(entry.get(4), entry.get(5), entry.get(3))));
            next = (Long) entries.get(entries.size() - 1).get(0) + 1;
        }
    }

    private static String line(final Object stream, final Object id, final Object fields) {
        return stream + " " + id + " " + ((List<?>) fields).get(1);
    }

    /** Repeats a read that meets an election. */
    private List<List<?>> ask(final int member, final Object... words) {
        try (RespClient client = cluster.client(member)) {
            final Object reply = await().atMost(ProcessCluster.PATIENCE)
                    .pollDelay(Duration.ZERO)
                    .until(() -> client.call(words), List.class::isInstance);
            return ((List<?>) reply).stream().<List<?>>map(List.class::cast).toList();
        }
    }
}
