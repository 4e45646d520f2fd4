package io.quorumlog.machines;

import static io.quorumlog.machines.Counter.add;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.client.AccessException;
import io.quorumlog.client.Election;
import io.quorumlog.client.Lease;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The rights that the manual names are enough for replicas and elections. */
@Tag("slow")
@NullMarked
final class MachineRightsIT {
    private static final String PASSWORD = "a-long-enough-password-for-this-test";

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, MachineRightsIT::startWithUsers);

    @RegisterExtension
    final MachineFixture machines = new MachineFixture(CLUSTER);

    private static void startWithUsers(final ProcessCluster cluster) {
        try {
            final String hash = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(PASSWORD.getBytes(UTF_8)));
            final List<String> users = List.of(
                    "owner streams " + hash + " manage=machine:* manage=election:* add=output",
                    "reader streams " + hash + " read=machine:* read=election:*");
            cluster.setting("users", Files.write(cluster.directory().resolve("users"), users));
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        cluster.setting("anonymous", "any").startAll();
    }

    private QuorumLogClient as(final String user) {
        return machines.own(machines.builder().user(user, PASSWORD).build());
    }

    @Test
    void readerFollowsAMachineThatItCannotChange() {
        assertThrows(AccessException.class, () -> machines.open(as("reader"), Counter::new));
        final Replica<Counter> owner = machines.open(as("owner"), Counter::new);
        owner.propose(add(1));
        machines.awaitFirstSnapshot();
        machines.snapshot();
        final Replica<Counter> reader = machines.open(as("reader"), Counter::new);
        machines.snapshot();

        assertThrows(AccessException.class, () -> reader.propose(add(100)));

        owner.propose(add(1));
        assertEquals(2, reader.read(Counter::sum));
        assertEquals(List.of(), machines.errors());
    }

    @Test
    void fencedWriteNeedsItsOwnRight() throws Exception {
        final CompletableFuture<Lease> granted = new CompletableFuture<>();
        final Election election = machines.own(Election.join(as("owner"), machines.name, "a", lease -> {
            granted.complete(lease);
            lease.awaitLoss();
        }));
        final Lease lease = granted.get(MachineFixture.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        ProcessCluster.untilTrue(
                "two renewals",
                () -> machines.ids(machines.leases).stream().anyMatch(id -> !id.endsWith("-0") && !id.endsWith("-1")));

        lease.add("output", Map.of("a", "b"));
        assertThrows(AccessException.class, () -> lease.add("other", Map.of("a", "b")));

        assertEquals(Optional.of("a"), Election.holder(as("reader"), machines.name));
        election.close();
        assertEquals(Optional.empty(), Election.holder(as("reader"), machines.name));
    }
}
