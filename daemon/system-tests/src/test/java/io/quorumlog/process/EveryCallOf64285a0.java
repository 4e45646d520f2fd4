package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.ConflictException;
import io.quorumlog.client.Entry;
import io.quorumlog.client.Leader;
import io.quorumlog.client.LogTail;
import io.quorumlog.client.Member;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import io.quorumlog.client.ServerErrorException;
import io.quorumlog.client.TooBigException;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A user's program that makes use of all that the Java library of 64285a0 offered: each public class, constructor, method and
 * constant. It is compiled with today's library by the build, and with that one by {@link Version#compile}. It runs by itself,
 * and needs nothing but the library.
 *
 * <p>Its argument is a list of servers. When it has tried everything, it prints {@value #READY}; with the next line of its
 * input, it appends and tails again on the same client, which may have to find another leader, and prints {@value #DONE}.
 */
final class EveryCallOf64285a0 {
    static final String READY = "ready for another leader";
    static final String DONE = "done";

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private EveryCallOf64285a0() {}

    public static void main(final String[] arguments) throws Exception {
        values();
        replies();
        closedClient(arguments[0]);
        final QuorumLogClient.Builder builder = QuorumLogClient.builder();
        try (QuorumLogClient client = builder.servers(arguments[0])
                        .timeout(Duration.ofSeconds(30))
                        .maxInflightBytes(1 << 20)
                        .build();
                LogTail tail = client.tail(client.last() + 1)) {
            final long first = append(client, tail);
            refusals(client);
            read(client, first);
            status(client);
            commands(client);
            handOver(client);
            await(tail, client.append(bytes("handed over")), "handed over");
            System.out.println(READY);
            await();
            await(tail, client.append(bytes("another leader")), "another leader");
            System.out.println(DONE);
        }
    }

    private static void await() throws IOException {
        check(System.in.read() >= 0, "a line of input");
    }

    private static void check(final boolean holds, final Object what) {
        if (!holds) {
            throw new AssertionError(what);
        }
    }

    private static byte[] bytes(final String text) {
        return text.getBytes(UTF_8);
    }

    private static void values() {
        final Entry entry = new Entry(7, 2, 1_000, bytes("x"));
        check(entry.index() == 7 && entry.term() == 2 && entry.timestampMs() == 1_000, entry);
        check(Arrays.equals(entry.payload(), bytes("x")), entry);
        check(entry.equals(new Entry(7, 2, 1_000, bytes("x"))), entry);
        check(entry.hashCode() == new Entry(7, 2, 1_000, bytes("x")).hashCode(), entry);
        check(entry.toString().equals("7@2 (1 bytes)"), entry);
        final Leader leader = new Leader(1, "a:1");
        check(leader.id() == 1 && leader.clientAddress().equals("a:1"), leader);
        check(leader.equals(new Leader(1, "a:1")) && leader.hashCode() == new Leader(1, "a:1").hashCode(), leader);
        final Member member = new Member(1, "a:2", "a:1", "leader");
        check(member.id() == 1 && member.role().equals("leader"), member);
        check(member.peerAddress().equals("a:2") && member.clientAddress().equals("a:1"), member);
        check(member.equals(new Member(1, "a:2", "a:1", "leader")), member);
        check(QuorumLogClient.MAX_PAYLOAD_BYTES == 16 << 20, QuorumLogClient.MAX_PAYLOAD_BYTES);
        check(QuorumLogClient.DEFAULT_SERVERS.startsWith("127.0.0.1:6500,"), QuorumLogClient.DEFAULT_SERVERS);
        check(QuorumLogClient.DEFAULT_TIMEOUT.equals(Duration.ofSeconds(5)), QuorumLogClient.DEFAULT_TIMEOUT);
    }

    private static void replies() {
        final Reply.Failure failure = new Reply.Failure("ERR no such thing");
        check(failure.text().equals("ERR no such thing"), failure);
        check(failure.code().equals("ERR") && failure.message().equals("no such thing"), failure);
        final Reply.Bulk bulk = new Reply.Bulk(bytes("x"));
        check(bulk.text().equals("x") && bulk.bytes().length == 1, bulk);
        check(
                bulk.equals(new Reply.Bulk(bytes("x"))) && bulk.hashCode() == new Reply.Bulk(bytes("x")).hashCode(),
                bulk);
        final Reply.Array array = new Reply.Array(List.of(new Reply.Simple("OK"), new Reply.Number(1), bulk));
        check(
                array.values().get(0) instanceof Reply.Simple simple
                        && simple.text().equals("OK"),
                array);
        check(array.values().get(1) instanceof Reply.Number number && number.value() == 1, array);
        check(new Reply.Nothing().equals(new Reply.Nothing()), "nothing");
    }

    private static void closedClient(final String servers) {
        final QuorumLogClient closed = QuorumLogClient.connect(servers);
        closed.close();
        try {
            closed.last();
            throw new AssertionError("a closed client answers");
        } catch (final UnavailableException expected) {
            check(expected.getMessage().equals("the client is closed"), expected);
        }
    }

    /** The index of the first of three entries. */
    private static long append(final QuorumLogClient client, final LogTail tail) throws Exception {
        final long position = tail.position();
        final long first = client.append(bytes("first"));
        final CompletableFuture<Long> second = client.appendAsync(bytes("second"));
        final long last = second.get();
        final long third = client.appendIf(last, bytes("third"));
        check(position <= first && first < last && last < third, List.of(position, first, last, third));
        check(client.last() == third, third);
        await(tail, first, "first");
        await(tail, last, "second");
        await(tail, third, "third");
        check(tail.position() == third + 1, tail.position());
        return first;
    }

    /** What others append comes in between. */
    private static void await(final LogTail tail, final long index, final String payload) {
        Entry entry;
        do {
            entry = tail.next(PATIENCE);
            check(entry != null, "no entry came; awaited was " + payload);
        } while (entry.index() < index);
        check(entry.index() == index && new String(entry.payload(), UTF_8).equals(payload), entry);
    }

    private static void refusals(final QuorumLogClient client) {
        final long last = client.last();
        try {
            client.appendIf(last - 1, bytes("never"));
            throw new AssertionError("a wrong condition holds");
        } catch (final ConflictException expected) {
            check(expected.last() == last, expected);
        }
        try {
            client.append(new byte[QuorumLogClient.MAX_PAYLOAD_BYTES + 1]);
            throw new AssertionError("too large a payload is taken");
        } catch (final TooBigException expected) {
            check(client.last() == last, expected);
        }
        try {
            client.transfer(65_535);
            throw new AssertionError("a member leads that is none");
        } catch (final UncertainException e) {
            throw new AssertionError("whether a member leads that is none is uncertain", e);
        } catch (final ServerErrorException expected) {
            final QuorumLogException general = expected;
            check(!general.getMessage().isEmpty(), general);
        }
    }

    /** A follower may answer, and lag. */
    private static void read(final QuorumLogClient client, final long from) {
        final List<Entry> entries = client.read(from, 1, PATIENCE.toMillis());
        check(entries.size() == 1 && entries.get(0).index() == from, entries);
        check(client.read(from, 3).size() <= 3, entries);
    }

    private static void status(final QuorumLogClient client) {
        final Map<String, String> status = client.status();
        check(status.containsKey("role") && status.containsKey("commit_index"), status);
        final Optional<Leader> leader = client.leader();
        final List<Member> members = client.members();
        check(members.size() == 3, members);
        check(
                leader.isPresent()
                        && members.stream()
                                .anyMatch(member -> member.clientAddress()
                                        .equals(leader.get().clientAddress())),
                leader);
    }

    private static void commands(final QuorumLogClient client) {
        check(client.command("PING").equals(new Reply.Simple("PONG")), "PING");
        check(client.command(bytes("ECHO"), bytes("x")).equals(new Reply.Bulk(bytes("x"))), "ECHO");
        check(client.command("LAST") instanceof Reply.Number, "LAST");
        check(client.command("READ", "1") instanceof Reply.Array, "READ");
        check(client.command("NOSUCH") instanceof Reply.Failure, "NOSUCH");
    }

    private static void handOver(final QuorumLogClient client) {
        final int leader = client.leader().orElseThrow().id();
        final int next = client.members().stream()
                .mapToInt(Member::id)
                .filter(id -> id != leader)
                .findFirst()
                .orElseThrow();
        client.transfer(next);
    }
}
