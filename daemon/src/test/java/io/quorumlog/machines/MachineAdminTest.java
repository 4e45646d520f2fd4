package io.quorumlog.machines;

import static io.quorumlog.Waiting.PATIENCE;
import static io.quorumlog.machines.Counter.add;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.MachineAdmin;
import io.quorumlog.client.MachineInfo;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.ServerErrorException;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.libraries.Wire;
import io.quorumlog.node.InProcessNode;
import java.io.IOException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.logging.Level;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** An operator lists, protects and deletes a machine as a whole, and no stream that only has a similar name. */
@NullMarked
final class MachineAdminTest {
    @RegisterExtension
    static final InProcessNode NODE = new InProcessNode();

    @RegisterExtension
    final InProcessFixture fixture = new InProcessFixture(NODE);

    private final QuorumLogClient client = NODE.client();
    private final String notes = "machine:" + fixture.name + ":notes";

    /** Leaves a machine with one snapshot, and no replica. */
    private void create() {
        try (Replica<Counter> replica = fixture.open()) {
            replica.propose(add(5));
            fixture.awaitFirstSnapshot();
        }
    }

    private List<String> streams() {
        final List<?> names = (List<?>) fixture.call("KEYS", "machine:" + fixture.name + ":*");
        return names.stream().map(String::valueOf).toList();
    }

    private void unprotect() {
        streams().forEach(stream -> fixture.call("XPROTECT", stream, "OFF"));
    }

    private boolean isProtected(final String stream) {
        return client.command("PERSIST", stream) instanceof Reply.Failure failure
                && failure.text().contains("'machine delete " + fixture.name + "'");
    }

    private List<MachineInfo> listed() {
        return MachineAdmin.list(client).stream()
                .filter(machine -> machine.name().equals(fixture.name))
                .toList();
    }

    @Test
    void listShowsTheLogTheSnapshotsAndTheHighestVersion() {
        create();
        unprotect();
        fixture.call("XADD", fixture.log, "*", "quorumlog-machine", 9, "version", 7);
        fixture.call("XADD", fixture.log, "*", "quorumlog-machine", 1, "version", 6);
        fixture.call("XADD", fixture.log, "*", "quorumlog-machine", 9, "version", "v8.1");
        fixture.call("XADD", fixture.log, "*", "version", 8);

        final MachineInfo machine = listed().getFirst();

        assertEquals(7, machine.version());
        assertEquals(fixture.length(fixture.log), machine.logMessages());
        assertEquals(1, machine.snapshots().size());
        assertTrue(machine.snapshots().getFirst().bytes() > Long.BYTES, machine::toString);
        assertFalse(machine.isProtected());
    }

    @Test
    void streamThatOnlyHasTheNameIsNoMachine() {
        fixture.call("XADD", fixture.log, "*", "temperature", 20);

        assertEquals(List.of(), listed());
        assertThrows(NoSuchElementException.class, () -> MachineAdmin.protect(client, fixture.name));
        assertThrows(NoSuchElementException.class, () -> MachineAdmin.delete(client, fixture.name));
        assertEquals(1L, fixture.call("DEL", fixture.log));
    }

    @Test
    void protectCoversAllStreamsOrNone() {
        create();
        unprotect();
        final List<String> own = streams();
        fixture.call("XADD", notes, "*", "f", "v");
        fixture.call("EXPIRE", fixture.snapshots, 3600);

        assertThrows(ServerErrorException.class, () -> MachineAdmin.protect(client, fixture.name));
        assertFalse(listed().getFirst().isProtected());

        fixture.call("PERSIST", fixture.snapshots);
        MachineAdmin.protect(client, fixture.name);

        assertEquals(3, own.size());
        assertEquals(own, streams().stream().filter(this::isProtected).toList());
        assertTrue(listed().getFirst().isProtected());
    }

    @Test
    void openProtectsAnUnprotectedMachine() {
        create();
        unprotect();

        final Replica<Counter> replica = fixture.open();

        assertEquals(3, streams().stream().filter(this::isProtected).count());
        replica.propose(add(1));
        assertEquals(6L, replica.read(Counter::sum));
    }

    @Test
    void openSendsNoChangeToAProtectedMachine() throws IOException {
        create();
        final Wire wire = fixture.wire();

        fixture.open(fixture.client(wire, PATIENCE), Counter::new);

        assertEquals(1, wire.requests("XINFO CONFIG").size());
        assertEquals(List.of(), wire.requests("XPROTECT"));
    }

    @Test
    void machineThatCannotBeProtectedOpensWithAWarning() {
        create();
        unprotect();
        fixture.call("XGROUP", "CREATE", fixture.log, "audit", 0);

        final Replica<Counter> replica = fixture.open();

        replica.propose(add(1));
        assertEquals(6L, replica.read(Counter::sum));
        assertEquals(0, streams().stream().filter(this::isProtected).count());
        final List<String> warnings = fixture.logged(Level.WARNING);
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.getFirst().endsWith("first send XGROUP DESTROY"), warnings::toString);
    }

    @Test
    void replicaWithoutTheRightToProtectOpensQuietly() throws IOException {
        create();
        unprotect();
        final Wire wire = fixture.wire();
        wire.once("XOWN", node -> "-NOPERM the user lacks the right manage\r\n");

        final Replica<Counter> replica = fixture.open(fixture.client(wire, PATIENCE), Counter::new);

        assertEquals(5L, replica.read(Counter::sum));
        assertFalse(wire.requests("XPROTECT").isEmpty());
        assertEquals(List.of(), fixture.logged(Level.WARNING));
    }

    @Test
    void deleteRemovesAProtectedMachineAndFreesItsName() {
        create();
        MachineAdmin.protect(client, fixture.name);
        fixture.call("XADD", notes, "*", "f", "v");

        MachineAdmin.delete(client, fixture.name);

        assertEquals(List.of(notes), streams());
        assertEquals(0L, fixture.open().read(Counter::sum));
    }

    @Test
    void protectedStreamThatIsLeftOfAMachineIsListedAndDeleted() {
        final String chunks = "machine:" + fixture.name + ":snapshot:5-0";
        fixture.call("XADD", chunks, "0-1", "data", "x");
        fixture.call("XPROTECT", chunks, "ON");
        assertTrue(isProtected(chunks));
        assertTrue(listed().getFirst().isProtected());

        MachineAdmin.delete(client, fixture.name);

        assertEquals(List.of(), streams());
    }
}
