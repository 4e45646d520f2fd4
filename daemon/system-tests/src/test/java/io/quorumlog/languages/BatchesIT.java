package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each Redis library's own transaction, connected as {@code docs/develop/plain-log.md} says, is an atomic batch. */
@Tag("slow")
final class BatchesIT {
    private static final String PYTHON = """
            try:
                log.pipeline().execute_command("APPEND", "never").execute_command("APPENDIF", 0, "never").execute()
            except redis.ResponseError as error:
                print(error)
            print(*log.pipeline().execute_command("APPEND", "debit").execute_command("APPEND", "credit").execute())
            """;
    private static final String IOREDIS = """
            await log.multi().call("APPEND", "never").call("APPENDIF", 0, "never").exec()
              .catch((error) => console.log(error.message));
            const replies = await log.multi().call("APPEND", "debit").call("APPEND", "credit").exec();
            console.log(...replies.map(([error, index]) => error ?? index));
            log.disconnect();
            """;
    private static final String NODE_REDIS = """
            const run = (one, two) => log.multi().addCommand(false, one).addCommand(false, two).exec();
            await run(["APPEND", "never"], ["APPENDIF", "0", "never"]).catch((error) => console.log(error.message));
            console.log(...(await run(["APPEND", "debit"], ["APPEND", "credit"])));
            await log.close();
            """;
    private static final String JEDIS = """
                    try (var batch = log.multi()) {
                        batch.sendCommand(Command.APPEND, "never");
                        batch.sendCommand(() -> "APPENDIF".getBytes(), "0", "never");
                        batch.exec();
                    } catch (redis.clients.jedis.exceptions.JedisDataException e) {
                        System.out.println(e.getMessage());
                    }
                    try (var batch = log.multi()) {
                        batch.sendCommand(Command.APPEND, "debit");
                        batch.sendCommand(Command.APPEND, "credit");
                        List<Object> indexes = batch.exec();
                        System.out.println(indexes.get(0) + " " + indexes.get(1));
                    }
                    System.exit(0);
                }
            }
            """;
    private static final String LETTUCE = """
                    var connection = client.connect();
                    connection.sync().multi();
                    queue(connection, "APPEND", "never");
                    queue(connection, "APPENDIF", "0", "never");
                    try {
                        connection.sync().exec();
                    } catch (RedisException e) {
                        System.out.println(e.getMessage());
                    }
                    connection.sync().multi();
                    queue(connection, "APPEND", "debit");
                    queue(connection, "APPEND", "credit");
                    var indexes = connection.sync().exec();
                    System.out.println(indexes.get(0) + " " + indexes.get(1));
                    System.exit(0);
                }

                static void queue(io.lettuce.core.api.StatefulRedisConnection<String, String> connection, String name, String... words) {
                    connection.async().dispatch(
                            () -> name.getBytes(),
                            new io.lettuce.core.output.IntegerOutput<>(StringCodec.UTF8),
                            new io.lettuce.core.protocol.CommandArgs<>(StringCodec.UTF8).addValues(words));
                }
            }
            """;

    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(3);

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "QUORUMLOG_CLIENT")
    void batchIsAppendedWholeOrNotAtAll(final Library library) throws IOException {
        library.assume();
        final ProcessCluster cluster = SHARED.get();
        final Path directory = Files.createDirectories(cluster.directory().resolve(library.name()));
        final String batches = switch (library) {
            case REDIS_PY_4, REDIS_PY -> PYTHON;
            case IOREDIS_5, IOREDIS -> IOREDIS;
            case NODE_REDIS -> NODE_REDIS;
            case JEDIS -> JEDIS;
            case LETTUCE -> LETTUCE;
            case QUORUMLOG_CLIENT -> throw new AssertionError("not a Redis library");
        };

        check(cluster, () -> library.start(directory, LanguagesPage.connecting(library.program(cluster)) + batches));
    }

    /** The program sends a batch whose condition fails and prints the error. Then it prints the indexes of a valid one. */
    static void check(final ProcessCluster cluster, final Supplier<RunningProgram> start) {
        cluster.awaitLevel(Level.NEWEST);
        final long before = cluster.append("before");
        final List<String> lines;
        try (RunningProgram program = start.get()) {
            lines = program.awaitEnd();
        }

        final List<RespClient.Entry> log = cluster.awaitEqualLogs().stream()
                .filter(entry -> entry.index() > before)
                .filter(entry -> List.of("never", "debit", "credit").contains(entry.payload()))
                .toList();
        assertEquals(
                List.of("debit", "credit"),
                log.stream().map(RespClient.Entry::payload).toList(),
                lines::toString);
        final long first = log.get(0).index();
        assertEquals(first + 1, log.get(1).index());
        assertTrue(lines.contains(first + " " + (first + 1)), lines::toString);
        assertTrue(lines.stream().anyMatch(line -> line.contains("CONFLICT last is ")), lines::toString);
    }
}
