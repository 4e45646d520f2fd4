import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.client.*;
import java.io.*;
import java.time.Instant;
import java.util.*;

public class Store implements StateMachine {
    final Properties map = new Properties();

    public byte[] apply(byte[] command, Instant time) {
        String[] pair = new String(command, UTF_8).split("=", 2);
        Object old = map.put(pair[0], pair.length == 2 ? pair[1] : "");
        return ("was " + old).getBytes(UTF_8);
    }

    public void snapshot(DataOutputStream out) throws IOException { map.store(out, null); }

    public void restore(DataInputStream in) throws IOException { map.load(in); }

    public static void main(String[] args) {
        try (var client = QuorumLogClient.builder().environment(System.getenv()).build();
             var store = Replica.open(client, "store", Store::new)) {
            System.out.print("Type KEY=VALUE to write, or KEY to read.\n> ");
            for (var input = new Scanner(System.in); input.hasNextLine(); System.out.print("> ")) {
                String line = input.nextLine();
                try {
                    System.out.println(line.contains("=")
                            ? new String(store.propose(line.getBytes(UTF_8)), UTF_8)
                            : store.read(state -> state.map.getProperty(line)));
                } catch (QuorumLogException e) {
                    System.out.println(e);
                }
            }
        }
    }
}
