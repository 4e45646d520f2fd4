import io.quorumlog.client.*;
import java.util.Map;

public class Service {
    public static void main(String[] args) {
        String me = "process " + ProcessHandle.current().pid();
        var client = QuorumLogClient.builder().environment(System.getenv()).build();
        System.out.println(me + " is on standby");
        var election = Election.join(client, "service", me, lease -> {
            System.out.println(me + " is active with token " + lease.token());
            try {
                while (lease.isHeld()) {
                    lease.add("ticks", Map.of("by", me, "token", lease.token()));
                    Thread.sleep(1000);
                }
            } finally {
                System.out.println(me + " is no longer active");
            }
        });
        Runtime.getRuntime().addShutdownHook(new Thread(election::close));
        election.ended().join();
    }
}
