import java.net.URI;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.params.XReadGroupParams;
import redis.clients.jedis.resps.StreamEntry;

public class Worker {
    public static void main(String[] args) {
        var log = new Jedis(URI.create("redis://127.0.0.1:6500"));
        var name = "worker-" + ProcessHandle.current().pid();
        var options = XReadGroupParams.xReadGroupParams().count(10).block(1000);
        while (true) {
            var reply = log.xreadGroup("billing", name, options, Map.of("orders", StreamEntryID.XREADGROUP_UNDELIVERED_ENTRY));
            for (StreamEntry order : reply == null ? List.<StreamEntry>of() : reply.get(0).getValue()) {
                System.out.println("processed " + order.getID() + " " + Integer.parseInt(order.getFields().get("quantity")));
                log.xack("orders", "billing", order.getID());
            }
        }
    }
}
