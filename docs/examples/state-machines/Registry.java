import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.quorumlog.client.CommandFailedException;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.TreeMap;
import java.util.UUID;
import tools.jackson.databind.json.JsonMapper;

/** A service registry. Each key belongs to a session, and disappears when that session is no longer renewed. */
public class Registry implements StateMachine {
    static final JsonMapper JSON = new JsonMapper();

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    @JsonSubTypes({@JsonSubTypes.Type(Renew.class), @JsonSubTypes.Type(Put.class)})
    sealed interface Command {}

    record Renew(String session, int ticks) implements Command {}

    record Put(String session, String key, String value) implements Command {}

    enum Result { OK, NO_SESSION }

    record Entry(String session, String value) {}

    /** A snapshot has all public fields. */
    static class State {
        public TreeMap<String, Integer> ticksLeft = new TreeMap<>();
        public TreeMap<String, Entry> entries = new TreeMap<>();
    }

    State state = new State();

    public byte[] apply(byte[] command, Instant time) {
        Result result = switch (JSON.readValue(command, Command.class)) {
            case Renew(String session, int ticks) -> {
                state.ticksLeft.put(session, ticks);
                yield Result.OK;
            }
            case Put put when !state.ticksLeft.containsKey(put.session()) -> Result.NO_SESSION;
            case Put(String session, String key, String value) -> {
                state.entries.put(key, new Entry(session, value));
                yield Result.OK;
            }
        };
        return JSON.writeValueAsBytes(result);
    }

    public Duration tickInterval() { return state.ticksLeft.isEmpty() ? null : Duration.ofSeconds(1); }

    public void tick() {
        state.ticksLeft.replaceAll((session, left) -> left - 1);
        state.ticksLeft.values().removeIf(left -> left <= 0);
        state.entries.values().removeIf(entry -> !state.ticksLeft.containsKey(entry.session()));
    }

    public int version() { return 1; }

    // Without the casts, Jackson's overloads are ambiguous.
    public void snapshot(DataOutputStream out) { JSON.writeValue((OutputStream) out, state); }

    public void restore(DataInputStream in) { state = JSON.readValue((InputStream) in, State.class); }

    static Result send(Replica<Registry> registry, Command command) {
        return JSON.readValue(registry.propose(JSON.writeValueAsBytes(command)), Result.class);
    }

    public static void main(String[] args) {
        try (var client = QuorumLogClient.builder().environment(System.getenv()).build();
             var registry = Replica.open(client, "registry", Registry::new)) {
            String session = UUID.randomUUID().toString();
            send(registry, new Renew(session, 60));
            System.out.println("put: " + send(registry, new Put(session, "billing", "10.0.0.7")));
            try {
                send(registry, new Put(session, null, "10.0.0.8"));
            } catch (CommandFailedException e) {
                System.out.println("put without a key: " + e.getCause().getClass().getSimpleName());
            }
            System.out.println("billing: " + registry.read(r -> r.state.entries.get("billing").value()));

            send(registry, new Renew(session, 2));    // the last renewal
            registry.await(r -> !r.state.entries.containsKey("billing"), r -> "billing is gone", Duration.ofMinutes(1))
                    .ifPresent(System.out::println);
            System.out.println("put: " + send(registry, new Put(session, "billing", "10.0.0.7")));
        }
    }
}
