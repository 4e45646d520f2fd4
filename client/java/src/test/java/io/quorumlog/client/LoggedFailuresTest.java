package io.quorumlog.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.ServerAddress;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No thread of the client fails without a logged error. */
@NullMarked
final class LoggedFailuresTest extends WriterFixture {
    @RegisterExtension
    final LoggedRecords logged = new LoggedRecords();

    static Stream<Throwable> failures() {
        return Stream.of(
                new IllegalStateException("{0} isn't valid"), new StackOverflowError(), new IOException("full"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void listenersFailureIsLoggedWithItsEntry(final Throwable thrown) {
        a.log().addAll(List.of("x", "y", "z"));

        final Subscription subscription = client().tail(1, entry -> {
            if (entry.index() == 2) {
                LoggedFailuresTest.<RuntimeException>throwUnchecked(thrown);
            }
        });

        assertSame(thrown, endOf(subscription));
        assertEquals(List.of("SEVERE tail stopped, because its listener failed on entry 2: " + thrown), logged.lines());
        assertSame(thrown, logged.all().get(0).getThrown());
    }

    /** Throws as Kotlin does, which has no checked exceptions. */
    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void throwUnchecked(final Throwable thrown) throws T {
        throw (T) thrown;
    }

    private static Throwable endOf(final Subscription subscription) {
        await().atMost(PATIENCE).until(subscription.ended()::isDone);
        return failure(Throwable.class, subscription.ended());
    }

    @Test
    void trimIsLoggedOnceWhateverTheListenerDoesWithTrouble() {
        a.trim(3).log().addAll(List.of("x", "y", "z"));
        final TailListener silent = new TailListener() {
            @Override
            public void onEntry(final Entry entry) {}

            @Override
            public void onTrouble(final QuorumLogException trouble) {}
        };

        final Throwable first = endOf(client().tail(1, silent));
        final Throwable second = endOf(client().tail(2, entry -> {}));

        assertEquals(
                List.of(
                        "SEVERE tail stopped before entry 1: " + first,
                        "SEVERE tail stopped before entry 2: " + second),
                logged.lines());
    }

    @Test
    void listenerThatInterruptsItsThreadIsNotBlamedForTheEntry() {
        a.log().add("x");

        final Throwable end =
                endOf(client().tail(1, entry -> Thread.currentThread().interrupt()));

        assertTrue(logged.lines().contains("SEVERE tail stopped before entry 2: " + end), logged.lines()::toString);
    }

    @Test
    void ordinaryCloseLogsNothing() {
        for (int i = 0; i < 20; i++) {
            final QuorumLogClient client = client();
            final Subscription reading = client.tail(1, entry -> {});
            client.append(bytes("x"));
            final Subscription connecting = client.tail(1, entry -> {});
            for (final Subscription subscription : List.of(connecting, reading)) {
                subscription.close();
                subscription.ended().join();
            }
            client.close();
        }

        assertEquals(List.of(), logged.lines());
    }

    @Test
    void failureOfTheIoThreadIsLoggedAndNamedByLaterAppends() throws IOException {
        final AppendPipeline pipeline =
                new AppendPipeline(finder(Access.ANONYMOUS), CallTime.of(PATIENCE, false), 1 << 20, new Writer(null));
        final byte[] tooShort = new byte[0];

        failure(QuorumLogException.class, pipeline.submit(AppendCall.Kind.APPEND, tooShort, null, 0));
        pipeline.close();

        final String cause = logged.all().get(0).getThrown().toString();
        assertTrue(logged.lines().get(0).startsWith("SEVERE the client can't append any more"));
        final UnavailableException later = assertThrows(
                UnavailableException.class, () -> pipeline.submit(AppendCall.Kind.APPEND, tooShort, null, 0));
        assertEquals("the client has failed: " + cause, later.getMessage());
    }

    @Test
    void unexpectedFailureOfASearchIsLoggedAndAnOutageIsNot() {
        failure(IOException.class, Search.start(() -> {
            throw new IOException("refused");
        }));
        failure(UnavailableException.class, Search.start(() -> {
            throw new UnavailableException("no leader found");
        }));
        assertEquals(List.of(), logged.lines());

        final long beganNs = System.nanoTime();
        final CompletableFuture<NodeConnection> search = Search.start(() -> {
            throw new NoClassDefFoundError("tls");
        });

        assertSame(failure(Error.class, search), logged.all().get(0).getThrown());
        assertTrue(System.nanoTime() - beganNs > SHORT.toNanos(), "a pause keeps retries from flooding the log");
    }

    @Test
    @Tag("slow")
    void refreshOfTheMembersLogsAFailureAndContinues() throws NoSuchAlgorithmException {
        final MemberRefresh refresh = new MemberRefresh(finder(brokenTls()), Duration.ZERO);
        refresh.retain();
        try {
            await().atMost(PATIENCE).until(() -> count("SEVERE asking for the cluster's members failed") >= 2);
        } finally {
            refresh.release();
        }
    }

    @Test
    void watchOfTheLeaderLogsAFailure() throws IOException, NoSuchAlgorithmException {
        final LeaderWatch watch = finder(brokenTls()).watch();
        final long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
        try (NodeConnection leader =
                NodeConnection.open(ServerAddress.parse(b.address()), Access.ANONYMOUS, deadlineNs)) {
            watch.isDeposed(leader);

            await().atMost(PATIENCE).until(() -> count("SEVERE asking " + a.address() + " for the leader failed") == 1);
        } finally {
            watch.close();
        }
    }

    /** A context that was never initialized throws an unchecked exception for each connection. */
    private static Access brokenTls() throws NoSuchAlgorithmException {
        return Access.ANONYMOUS.withTls(SSLContext.getInstance("TLS"));
    }

    private LeaderFinder finder(final Access access) {
        return new LeaderFinder(
                new Cluster(ServerAddress.parseList(a.address()), MeantCluster.Switch.WHEN_ALL_AGREE), access);
    }

    private long count(final String start) {
        return logged.lines().stream().filter(line -> line.startsWith(start)).count();
    }
}
