import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobFailure;
import io.quorumlog.jobs.Jobs;
import java.time.Duration;
import java.util.Map;

public class Billing {
    static void bill(Job job) throws InterruptedException {
        int quantity = Integer.parseInt(job.text("quantity"));
        if (quantity > 100) {
            throw JobFailure.retryIn(Duration.ofSeconds(2), "out of stock");
        }
        Thread.sleep(quantity * 100L); // Do the work here, in a way that is safe to repeat.
        System.out.println("processed " + job.id() + " " + quantity);
    }

    public static void main(String[] args) {
        try (var jobs = Jobs.connect()) {
            var orders = jobs.queue("orders", "billing");
            if (args.length == 1 && args[0].equals("work")) {
                jobs.worker(orders).concurrency(4).run(Billing::bill);
            } else if (args.length >= 3 && args[0].equals("send")) {
                var fields = Map.of("order", args[1], "quantity", args[2]);
                var id = args.length > 3 ? orders.sendIn(Duration.ofMillis(Long.parseLong(args[3])), fields) : orders.send(fields);
                System.out.println("sent " + id);
            } else {
                System.err.println("Usage: Billing work | send ORDER QUANTITY [DELAY_MS]");
                System.exit(1);
            }
        }
    }
}
